-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS text[]
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH line AS (
    -- psql pads a column, and CSV puts a key with a comma in quotes.
    SELECT *, btrim(line, ' "') AS bare FROM regexp_split_to_table(ids, '\r?\n') WITH ORDINALITY AS lines (line, n)
  ),
  -- A key may be a line, the whole text, or up to three neighbours in a line with commas.
  candidate (text) AS (
    SELECT unnest(ARRAY[line, bare]) FROM line UNION SELECT ids UNION
    SELECT btrim(unnest(ARRAY[piece, piece || ',' || lead(piece) OVER list, piece || ',' || lead(piece) OVER list || ',' || lead(piece, 2) OVER list]))
    FROM line, unnest(string_to_array(line, ',')) WITH ORDINALITY AS pieces (piece, m)
    WHERE piece !~* '^([0-9a-f-]{36}|stored:[0-9]+)$'
    WINDOW list AS (PARTITION BY n ORDER BY m)
  ),
  whole AS MATERIALIZED (
    SELECT given AS key, min(coalesce(CAST(event AS text), 'stored:' || stored)) AS id
    FROM twinbox_readings(topic, source, its_consumer, key_parts,
                          ARRAY(SELECT text FROM candidate WHERE text ~ '[^\w:/.-]' AND ARRAY(SELECT twinbox_split(text)) <> ARRAY[text]))
    WHERE is_known
    GROUP BY given
  ),
  sorted AS MATERIALIZED (
    SELECT n, line, coalesce(exact.key, trimmed.key) AS key
    FROM line LEFT JOIN whole AS exact ON exact.key = line LEFT JOIN whole AS trimmed ON trimmed.key = bare
  ),
  doubtful AS MATERIALIZED (
    SELECT key, ' (write ' || id || ' for it)' AS hint
    FROM whole
    WHERE EXISTS (SELECT FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(key))) WHERE is_known)
    UNION ALL
    SELECT line, format(' that does not exist, because %L is unknown', unknown)
    FROM sorted, LATERAL (SELECT min(given) FILTER (WHERE NOT is_known) AS unknown, bool_or(is_known AND twinbox_uuid(given) IS NULL AND value = given) AS selects
                        FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(line)))) AS parts
    WHERE line ~ ', +\S' AND sorted.key IS NULL AND selects AND unknown IS NOT NULL
  )
  SELECT ARRAY(SELECT key FROM sorted WHERE key IS NOT NULL ORDER BY n)
         || ARRAY(SELECT twinbox_split(string_agg(line, E'\n' ORDER BY n)) FROM sorted WHERE key IS NULL)
  WHERE NOT EXISTS (
    SELECT FROM doubtful
    WHERE twinbox_refuse(format('The id %L is ambiguous, so nothing was done. It may be a list, or a single key%s. '
                                'For a list, give each id a line or an argument of its own.', left(key, 200), hint)) = 0)
$$;

COMMENT ON FUNCTION twinbox_ids(text,text,text,text,text) IS
  'Splits an operator''s list of ids, but keeps a line whole if it is a known key. Fails if a key would be split into ids that select something else. A line such as "ACME, Inc." may also be the key of an event that does not exist, so it is a list only if all of its parts are known.';

CREATE OR REPLACE FUNCTION twinbox_versions(action text, ids text[])
RETURNS text[]
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  SELECT call_lock(ARRAY(SELECT CAST(substring(unnest(ids) FROM '^stored:([0-9]{1,18})$') AS bigint)));
  SELECT FROM twinbox_pause WHERE action = 'resume' AND part || ' ' || name = ANY (ids) FOR UPDATE;
  SELECT FROM produce_changed WHERE action = 'accept_changed' AND id = ANY (ARRAY(SELECT twinbox_uuid(unnest(ids)))) ORDER BY id FOR UPDATE;
  SELECT array_agg(left(md5(concat(CASE
    WHEN action = 'resume' THEN (SELECT concat(id, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
    WHEN action IN ('produce_allow', 'produce_set_watermark') THEN (SELECT CAST(max(id) AS text) FROM twinbox_audit AS a WHERE a.action = twinbox_versions.action)
    WHEN action = 'accept_changed' THEN (SELECT CAST(payload_hash AS text) FROM produce_changed WHERE id = twinbox_uuid(given))
    WHEN action = 'erase' THEN (SELECT string_agg(CAST(ROW(key_number, open_calls > 0, answer) AS text), '' ORDER BY consumer) FROM transactional_inbox_call
                                WHERE consumer = ANY (ARRAY(SELECT consumer FROM transactional_inbox_consumer)) AND idempotency_key = given)
    WHEN action LIKE 'outbox%' THEN (SELECT replace(state, 'waiting', 'due') FROM pubsub_outbox_status WHERE id = twinbox_uuid(given))
    ELSE (SELECT CAST(ROW(l.idempotency_key, l.discarded_at, l.replay, l.error_kind, CASE l.due_at WHEN 'infinity' THEN l.last_dead_at END,
                          call_state(l, c), c.key_number, c.answer, CASE action WHEN 'call_never_made' THEN c.open_calls END) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$$;

COMMENT ON FUNCTION twinbox_versions(text,text[]) IS
  'Locks what a repair would change, and returns a hash of each part''s state. The console commits only the parts whose hash is that of the dry run. An automatic retry that fails in the same way leaves the hash as it is, unless the operator says that no attempt has had an effect.';
