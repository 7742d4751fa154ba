-- Tells the pauses of one consumer or topic apart, and remembers dry runs on the command line.

SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_failure RESET (security_barrier); LOCK twinbox_pause');

ALTER TABLE twinbox_pause ADD COLUMN pauses jsonb;
COMMENT ON COLUMN twinbox_pause.pauses IS 'If there have been several pauses at once, those that remain: [{"who": "ann", "reason": "INC-7"}]. The columns who and reason then describe them all.';

UPDATE twinbox_pause AS p
SET pauses = (SELECT jsonb_agg(jsonb_build_object('who', a.who, 'reason', a.reason) ORDER BY a.id)
              FROM twinbox_audit AS a
              WHERE action = 'pause' AND ids = ARRAY[p.part || ' ' || p.name] AND at >= p.paused_at
              HAVING count(*) > 1);

CREATE TABLE twinbox_dry_run (
  command bytea NOT NULL,
  at      timestamptz NOT NULL DEFAULT now(),
  repair  text NOT NULL,
  CONSTRAINT twinbox_dry_run_pkey PRIMARY KEY (command)
);
COMMENT ON TABLE twinbox_dry_run IS 'What a dry run on the command line has shown, by a hash of the command and its user. The same command with --yes changes nothing else.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_failure RESET (security_barrier)');

CREATE OR REPLACE FUNCTION reconcile_accept(its_consumer text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH accepted AS (
    UPDATE reconcile_result
    SET accepted_at = now()
    WHERE id IN (SELECT id FROM reconcile_open WHERE consumer = its_consumer AND name = its_name)
       OR id IN (SELECT latest FROM reconcile_status() WHERE consumer = its_consumer AND name = its_name) AND findings IS NOT NULL AND accepted_at IS NULL
    RETURNING id, format('%s/%s from %s until %s, result %s', consumer, name, since, until, id) AS difference
  )
  SELECT twinbox_audit_add('reconcile_accept', why, array_agg(difference ORDER BY id DESC))
  FROM accepted
$$;

CREATE OR REPLACE FUNCTION twinbox_error_kind(error text)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
RETURN hashtextextended(coalesce(substring(error FROM '\.yaml:\d+:'), '')
                        || coalesce(substring(error FROM 'answered \d+'), '')
                        || coalesce(substring(error FROM 'postponed, because \S+'), '')
                        || coalesce(substring(error FROM '\(host \S+\)'), '')
                        || left(regexp_replace(left(error, 2000), '[\w-]*\d[\w-]*', '', 'g'), 300), 0);

CREATE OR REPLACE FUNCTION twinbox_held_back_with(wanted text)
RETURNS TABLE (part text, name text, ordering_key text)
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT DISTINCT part, name, ordering_key
  FROM (SELECT 'inbox' AS part, consumer AS name, ordering_key, CAST(id AS text) AS id, idempotency_key AS key
        FROM transactional_inbox_dead_letter
        WHERE due_at IS NULL AND discarded_at IS NULL
        UNION ALL
        SELECT 'outbox', q.topic_name, q.ordering_key, CAST(id AS text), CAST(id AS text)
        FROM pubsub_outbox_queue AS q
        JOIN pubsub_outbox USING (seq)
        WHERE (q.topic_name, q.ordering_key) IN (SELECT topic_name, ordering_key FROM pubsub_outbox_queue WHERE attempts > 0 OR due_at = 'infinity')) AS held
  WHERE NOT starts_with(wanted, 'group-') AND twinbox_failure_has(part, id, key, NULL, NULL, wanted)
$$;

COMMENT ON FUNCTION twinbox_held_back_with(text) IS
  'Returns the ordering keys that hold back a message or an event with the wanted id or text, so that a search finds the failure in its way.';

CREATE OR REPLACE FUNCTION twinbox_ids(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS text[]
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SET jit TO off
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
    WHERE line ~ CASE current_setting('twinbox.is_irreversible', true) WHEN 'true' THEN ',' ELSE ', +\S' END
      AND sorted.key IS NULL AND selects AND unknown IS NOT NULL
  )
  SELECT ARRAY(SELECT key FROM sorted WHERE key IS NOT NULL ORDER BY n)
         || ARRAY(SELECT twinbox_split(string_agg(line, E'\n' ORDER BY n)) FROM sorted WHERE key IS NULL)
  WHERE NOT EXISTS (
    SELECT FROM doubtful
    WHERE twinbox_refuse(format('The id %L is ambiguous, so nothing was done. It may be a list, or a single key%s. '
                                'For a list, give each id a line or an argument of its own.', left(key, 200), hint)) = 0)
$$;

COMMENT ON FUNCTION twinbox_ids(text,text,text,text,text) IS
  'Splits an operator''s list of ids, but keeps a line whole if it is a known key. Fails if a key would be split into ids that select something else. A line such as "ACME, Inc." may also be the key of an event that does not exist, so it is a list only if all of its parts are known. For a repair that cannot be undone, the same holds without the space.';

CREATE OR REPLACE FUNCTION twinbox_pause(its_part text, its_name text, why text)
RETURNS SETOF twinbox_pause_status
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  is_new  boolean;
  earlier twinbox_pause;
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  is_new := FOUND;
  IF NOT is_new THEN
    RAISE WARNING '%', (SELECT format('%s has been paused since %s, by %s: %s', name, date_trunc('second', paused_at), who, reason)
                        FROM twinbox_pause WHERE (part, name) = (its_part, its_name));
    -- Keep both, so that each has to be ended.
    SELECT * INTO earlier FROM twinbox_pause WHERE (part, name) = (its_part, its_name) FOR UPDATE;
    IF NOT FOUND THEN
      RAISE EXCEPTION 'The earlier pause has just ended. Pause again.' USING ERRCODE = 'serialization_failure';
    END IF;
    is_new := NOT twinbox_pauses_of(earlier) @> jsonb_build_array(jsonb_build_object('reason', btrim(why)));
    IF is_new THEN
      PERFORM twinbox_set_pauses(its_part, its_name, twinbox_pauses_of(earlier) || jsonb_build_object(
        'who', concat_ws('/', session_user, nullif(current_setting('application_name'), '')), 'reason', btrim(why)));
    END IF;
  END IF;
  PERFORM twinbox_audit_add('pause', why, CASE WHEN is_new THEN ARRAY[its_part || ' ' || its_name] END);
  -- Cancel waiting requests, because nobody expects a query to run when the pause ends.
  UPDATE twinbox_request
  SET outcome = 'cancelled', summary = 'A pause began before the run, so nothing was run.'
  WHERE CASE its_part WHEN 'produce' THEN starts_with(name, its_name || '/') WHEN 'consume' THEN name = its_name END
    AND run_id IS NULL AND outcome IS NULL AND expires_at > now();
  RETURN QUERY SELECT * FROM twinbox_pause_status WHERE (part, name) = (its_part, its_name);
END
$$;

COMMENT ON FUNCTION twinbox_pause(text,text,text) IS
  'Pauses consume for a consumer, or dispatch or produce for a topic. The reason is the pause''s name. An earlier pause stays as it is.';

CREATE OR REPLACE FUNCTION twinbox_pauses_of(p twinbox_pause)
RETURNS jsonb
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(p.pauses, jsonb_build_array(jsonb_build_object('who', p.who, 'reason', p.reason)))
$$;

COMMENT ON FUNCTION twinbox_pauses_of(twinbox_pause) IS
  'Returns who has paused a consumer or a topic, and why, with an element for each pause.';

CREATE OR REPLACE FUNCTION twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[])
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH spelling AS MATERIALIZED (
    SELECT given, value FROM twinbox_spellings(ids) WHERE kind = 'event' AND given !~ '^group-[0-9a-f]{1,12}(-[0-9]+-[0-9a-f]+)?$'
  ),
  source AS (
    SELECT topic_name, source FROM pubsub_outbox_source WHERE topic_name = topic
    UNION
    SELECT topic_name, source
    FROM (SELECT topic_name, source, event_key FROM pubsub_outbox UNION ALL SELECT topic_name, source, event_key FROM pubsub_outbox_scheduled) AS each
    WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = ANY (ARRAY(SELECT left(value, 100) FROM spelling))
    OFFSET 0
  ),
  found AS MATERIALIZED (
    SELECT given, value, event
    FROM spelling, source, outbox_event_id(topic, source, value) AS event
    WHERE EXISTS (TABLE spelling) AND topic_name = topic AND outbox_origin(event) IS NOT NULL
  )
  SELECT given, 'event', value, event, its_consumer, key, stored, true
  FROM found
  LEFT JOIN inbox_messages_of(its_consumer, key_parts, ARRAY(SELECT event FROM found)) USING (event)
  -- The operation payload reads an unknown id as the message key of another consumer's stored message, which may be of another event.
  WHERE its_consumer IS NULL OR NOT EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter AS l
    WHERE l.consumer = ANY (ARRAY(SELECT consumer FROM twinbox_consumers(topic, '', NULL))) AND dead_letter_key = 'key:' || given AND erased_at IS NULL
      AND (inbox_event_id(attributes) IN (SELECT event FROM found AS same WHERE same.given = found.given)) IS NOT TRUE
    OFFSET 0)
$$;

CREATE OR REPLACE FUNCTION twinbox_resume(its_part text, its_name text, its_pause text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  all_pauses CONSTANT jsonb := (SELECT twinbox_pauses_of(p) FROM twinbox_pause AS p WHERE (part, name) = (its_part, its_name) FOR UPDATE);
  others     CONSTANT jsonb := (SELECT jsonb_agg(one) FROM jsonb_array_elements(all_pauses) AS one WHERE one ->> 'reason' <> btrim(its_pause));
  listed     CONSTANT text := (SELECT string_agg(format('%L by %s', one ->> 'reason', one ->> 'who'), ', ') FROM jsonb_array_elements(coalesce(others, all_pauses)) AS one);
BEGIN
  IF its_pause IS NULL AND jsonb_array_length(all_pauses) > 1 THEN
    RAISE EXCEPTION '% has several pauses, so nothing was done: %. Name yours by its reason, with --pause.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others IS NULL THEN
    DELETE FROM twinbox_pause WHERE (part, name) = (its_part, its_name) AND all_pauses IS NOT NULL;
  ELSE
    PERFORM twinbox_set_pauses(its_part, its_name, others) WHERE others <> all_pauses;
    RAISE WARNING '% stays paused: %.', its_name, listed;
  END IF;
  RETURN twinbox_audit_add('resume', why, CASE WHEN all_pauses IS DISTINCT FROM others THEN ARRAY[its_part || ' ' || its_name] END);
END
$$;

COMMENT ON FUNCTION twinbox_resume(text,text,text,text) IS
  'Ends the pause that has the given reason, and no other. If that is NULL, it ends a single pause, and refuses several. Returns 0 if there was none.';

CREATE OR REPLACE FUNCTION twinbox_resume(its_part text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT twinbox_resume(its_part, its_name, NULL, why)
$$;

COMMENT ON FUNCTION twinbox_resume(text,text,text) IS
  'Ends a single pause, and refuses several.';

CREATE OR REPLACE FUNCTION twinbox_set_pauses(its_part text, its_name text, its_pauses jsonb)
RETURNS void
LANGUAGE sql
AS $$
  UPDATE twinbox_pause
  SET pauses = its_pauses, who = its_pauses #>> '{0,who}',
      reason = (SELECT string_agg(CASE WHEN n > 1 THEN format('also by %s: ', one ->> 'who') ELSE '' END || (one ->> 'reason'), '; ' ORDER BY n)
                FROM jsonb_array_elements(its_pauses) WITH ORDINALITY AS each (one, n))
  WHERE (part, name) = (its_part, its_name)
$$;

COMMENT ON FUNCTION twinbox_set_pauses(text,text,jsonb) IS
  'Replaces the pauses of a consumer or a topic that stays paused.';

CREATE OR REPLACE FUNCTION twinbox_split(ids text)
RETURNS SETOF text
LANGUAGE sql
IMMUTABLE
STRICT
AS $$
  SELECT unnest(coalesce(array_agg(id ORDER BY n, m), ARRAY[ids]))
  FROM (VALUES ('[\s\u00a0\u202f;''"\u2018-\u201d(){}]', '(?:[0-9a-f-]{36}|group-[0-9a-f-]+|(?:stored|event|key):[0-9a-f-]+)')) AS pattern (gap, own),
       regexp_split_to_table(btrim(ids, E' \t\r'), '\s*[,\n]\s*') WITH ORDINALITY AS pieces (piece, n),
       unnest(CASE WHEN piece ~* format('^%1$s*(?:%2$s(?:%1$s+%2$s)*|[0-9a-f-]*)%1$s*$', gap, own) THEN regexp_split_to_array(piece, gap) ELSE ARRAY[piece] END)
         WITH ORDINALITY AS parts (id, m)
  WHERE id <> ''
$$;

CREATE OR REPLACE FUNCTION twinbox_swap_dry_run(its_command text, its_repair text)
RETURNS text
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  hash    CONSTANT bytea := sha256(convert_to(session_user || '/' || its_command, 'UTF8'));
  earlier text;
BEGIN
  DELETE FROM twinbox_dry_run WHERE command IN (SELECT command FROM twinbox_dry_run WHERE at < now() - interval '1 day' FOR UPDATE SKIP LOCKED);
  DELETE FROM twinbox_dry_run WHERE command = hash RETURNING repair INTO earlier;
  INSERT INTO twinbox_dry_run (command, repair) SELECT hash, its_repair WHERE its_repair IS NOT NULL ON CONFLICT DO NOTHING;
  RETURN earlier;
END
$$;

COMMENT ON FUNCTION twinbox_swap_dry_run(text,text) IS
  'Returns what this user''s last dry run of a command has shown within a day, or NULL. Remembers the given repair instead, unless that is NULL.';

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
    WHEN action = 'produce_clear_rejects' THEN (SELECT string_agg(concat(id, reason), '' ORDER BY id) FROM produce_reject
                                                WHERE twinbox_uuid(given) IN (id, outbox_event_id(topic_name, source, event_key)))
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
  'Locks what a repair would change, and returns a hash of each part''s state. A commit changes only the parts whose hash is that of the dry run. An automatic retry that fails in the same way leaves the hash as it is, unless the operator says that no attempt has had an effect.';

CREATE OR REPLACE VIEW twinbox_failure AS
SELECT 'group-' || to_hex(hashtextextended(concat_ws(' ', part, name, state, call_state, key IS NULL, partly_done), error_kind) & 281474976710655) AS group_id,
       part, name, state, call_state, id, place, key, ordering_key, attempts, error, first_at, last_at, next_attempt_at, partly_done,
       CASE WHEN (part, state) = ('inbox', 'dead') THEN CAST(1000000 * extract(EPOCH FROM last_at) AS bigint) ELSE place END AS mark
FROM (SELECT 'inbox' AS part, l.consumer AS name, CASE l.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END AS state, m.call_state,
             CAST(id AS text) AS id, id AS place, l.idempotency_key AS key, l.ordering_key, l.attempts, l.reason AS error,
             coalesce(l.error_kind, twinbox_error_kind(l.reason)) AS error_kind,
             least(l.stuck_since, l.last_dead_at) AS first_at, l.last_dead_at AS last_at,
             CASE WHEN l.replay THEN now() ELSE nullif(l.due_at, 'infinity') END AS next_attempt_at,
             -- partly_done is NULL instead of false, so that it does not change the group_id of ordinary failures (concat_ws skips NULL).
             CASE WHEN m.call_state = 'unknown' THEN (
               SELECT true FROM transactional_inbox_call AS c WHERE c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key AND c.partly_done)
             END AS partly_done
      FROM transactional_inbox_dead_letter AS l
      JOIN inbox_message AS m USING (id)
      -- Filter on the table's columns instead of the view's computed state ('dead' or 'retrying'), so PostgreSQL can estimate rows.
      WHERE l.discarded_at IS NULL
        AND (l.due_at = 'infinity' OR l.due_at IS NOT NULL AND l.failures > 0)
        -- OFFSET 0 prevents an anti-join. PostgreSQL would underestimate its rows, and choose a plan that can take minutes.
        AND NOT EXISTS (SELECT FROM transactional_inbox AS i WHERE i.consumer = l.consumer AND i.idempotency_key = l.idempotency_key OFFSET 0)
      UNION ALL
      -- The time at which Pub/Sub rejected an event is not recorded, so first_at is when the event was emitted, and last_at is NULL.
      SELECT 'outbox', q.topic_name, CASE q.due_at WHEN 'infinity' THEN 'dead' ELSE 'failing' END, NULL,
             CAST(o.id AS text), seq, CAST(o.id AS text), q.ordering_key, q.attempts, q.last_error,
             twinbox_error_kind(coalesce(q.last_error, '')),
             o.created_at, NULL, nullif(q.due_at, 'infinity'), NULL
      FROM pubsub_outbox_queue AS q
      JOIN pubsub_outbox AS o USING (seq)
      WHERE q.attempts > 0 OR q.due_at = 'infinity') AS failure;

COMMENT ON VIEW twinbox_failure IS
  'Lists the events and messages that are failing or dead. The column "name" is their topic or consumer. Rows with the same group_id failed in the same way, so an operator can repair them together. A failure that joins its group later has a higher mark.';

CREATE OR REPLACE FUNCTION twinbox_group(given text)
RETURNS SETOF twinbox_failure
LANGUAGE sql
STABLE
AS $$
  WITH listed AS (
    SELECT parts[1] AS id, CAST(parts[2] AS bigint) AS members, CAST(CAST('x' || lpad(parts[3], 16, '0') AS bit(64)) AS bigint) AS last_mark
    FROM regexp_match(given, '^(group-[0-9a-f]+)(?:-([0-9]{1,18})-([0-9a-f]{1,15}))?$') AS parts
  ),
  member AS MATERIALIZED (
    SELECT *
    FROM twinbox_failure
    WHERE (SELECT id FROM listed) IS NOT NULL AND group_id = (SELECT id FROM listed) AND (mark <= (SELECT last_mark FROM listed)) IS NOT FALSE
  )
  SELECT *
  FROM member
  -- An older message can join too, for example when its error changes.
  WHERE NOT EXISTS (SELECT FROM listed
                    WHERE CASE WHEN (SELECT count(*) FROM member) > members
                               THEN twinbox_refuse(format('%s has new members since it was listed, so nothing was done. Run failures again.', given)) = 0 END)
$$;

COMMENT ON FUNCTION twinbox_group(text) IS
  'Returns the members of a group of failures. An id from a listing ends with their number and their highest mark, and selects no later failures.';

CREATE OR REPLACE FUNCTION inbox_find(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS TABLE (id bigint, name text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH named AS (
    SELECT given, stored FROM twinbox_resolve(topic, source, its_consumer, key_parts, twinbox_ids(topic, source, its_consumer, key_parts, ids))
    UNION
    SELECT given, f.place
    FROM twinbox_split(ids) AS given
    CROSS JOIN twinbox_group(given) AS f
    WHERE strpos(ids, 'group-') > 0 AND starts_with(given, 'group-') AND part = 'inbox' AND its_consumer IN (f.name, '')
  )
  SELECT DISTINCT stored, coalesce(CAST(stored AS text), given)
  FROM (SELECT *, count(stored) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE stored IS NOT NULL OR found = 0
$$;

CREATE OR REPLACE FUNCTION outbox_find(topic text, source text, ids text)
RETURNS TABLE (id uuid, name text)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  WITH named AS (
    SELECT given, event FROM twinbox_resolve(topic, source, NULL, 'attributes.outbox_id', twinbox_ids(topic, source, NULL, 'attributes.outbox_id', ids))
    UNION
    SELECT given, CAST(f.id AS uuid)
    FROM twinbox_split(ids) AS given
    CROSS JOIN twinbox_group(given) AS f
    WHERE strpos(ids, 'group-') > 0 AND starts_with(given, 'group-') AND part = 'outbox' AND topic IN (f.name, '')
  )
  SELECT DISTINCT event, coalesce(CAST(event AS text), given)
  FROM (SELECT *, count(event) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE event IS NOT NULL OR found = 0
$$;
