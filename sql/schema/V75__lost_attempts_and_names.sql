-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION inbox_take(its_consumer text, max_attempts int, most int)
RETURNS SETOF transactional_inbox_dead_letter
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
-- Reuse plans, because planning the function's statements would take longer than running them.
SET plan_cache_mode TO force_generic_plan
AS $$
DECLARE
  -- The payloads of a batch are limited to max_bytes. A larger message forms a batch of its own.
  max_bytes CONSTANT int := 1000000;
  due bigint[] := ARRAY(
    SELECT id
    FROM transactional_inbox_dead_letter
    WHERE consumer = its_consumer
      AND CASE WHEN replay THEN '-infinity' ELSE due_at END <= now()
      AND discarded_at IS NULL
    ORDER BY CASE WHEN replay THEN '-infinity' ELSE due_at END
    LIMIT most
    FOR UPDATE SKIP LOCKED);
BEGIN
  -- Commit asynchronously. If a server crash loses the commit, the messages are simply claimed again.
  PERFORM set_config('synchronous_commit', 'off', true);
  -- Make a message wait if an earlier one with the same ordering key is stored. Lock the earlier one, because otherwise it could be deleted
  -- concurrently, and nothing would wake the waiting message. If it is locked already, try again in 100 ms.
  UPDATE transactional_inbox_dead_letter AS l
  SET replay = false,
      due_at = CASE
                 WHEN EXISTS (
                   SELECT
                   FROM transactional_inbox_dead_letter AS earlier
                   WHERE earlier.consumer = l.consumer
                     AND earlier.ordering_key = l.ordering_key
                     AND earlier.id < l.id
                     AND earlier.discarded_at IS NULL
                   ORDER BY earlier.id DESC
                   LIMIT 1
                   FOR SHARE SKIP LOCKED) THEN NULL
                 ELSE now() + interval '100 milliseconds'
               END
  WHERE id = ANY (due)
    AND EXISTS (
      SELECT
      FROM transactional_inbox_dead_letter AS earlier
      WHERE earlier.consumer = l.consumer
        AND earlier.ordering_key = l.ordering_key
        AND earlier.id < l.id
        AND earlier.discarded_at IS NULL);
  -- If a process died during a message's last allowed attempt, the message is still due for a retry. Make it a dead letter instead, unless it
  -- has never failed and this was its only attempt.
  UPDATE transactional_inbox_dead_letter
  SET due_at = 'infinity', last_dead_at = now()
  WHERE id = ANY (due)
    AND attempts >= max_attempts
    AND attempts + failures > 1
    AND NOT replay;
  due := ARRAY(
    SELECT id
    FROM (SELECT id, sum(octet_length(payload)) OVER (ORDER BY id) AS bytes, row_number() OVER (ORDER BY id) AS n
          FROM transactional_inbox_dead_letter
          WHERE id = ANY (due)
            AND (due_at <= now() OR replay)) AS first
    WHERE bytes <= max_bytes OR n = 1);
  UPDATE transactional_inbox_dead_letter
  SET replay = false,
      attempts = attempts + 1,
      due_at = now() + (1 + random()) * interval '1 minute',
      -- Stop operators from reassigning the message key, because this attempt may write it to the inbox.
      key_assigned = false
  WHERE id = ANY (due);
  RETURN QUERY
    SELECT *
    FROM transactional_inbox_dead_letter
    WHERE id = ANY (due || ARRAY(
      SELECT id
      FROM (SELECT later.id,
                   sum(octet_length(later.payload)) OVER (ORDER BY later.id) AS bytes,
                   -- Also return the later messages with the same ordering key. Stop at the first that has its own due_at, because it is a dead
                   -- letter, or another process may claim it.
                   bool_and(later.due_at IS NULL) OVER (PARTITION BY first.id ORDER BY later.id) AS waits
            FROM transactional_inbox_dead_letter AS first
            CROSS JOIN LATERAL (
              SELECT l.id, l.payload, l.due_at
              FROM transactional_inbox_dead_letter AS l
              WHERE l.consumer = first.consumer
                AND l.ordering_key = first.ordering_key
                AND l.id > first.id
                AND l.discarded_at IS NULL
              ORDER BY l.id
              LIMIT most) AS later
            WHERE first.id = ANY (due)
              AND first.failures = 0) AS later
      WHERE bytes <= max_bytes
        AND waits
      ORDER BY id
      LIMIT most - cardinality(due)))
    ORDER BY id;
END
$$;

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
    FROM sorted, LATERAL (SELECT min(given) FILTER (WHERE NOT is_known) AS unknown, bool_or(is_known AND twinbox_uuid(given) IS NULL AND value = given) AS selects,
                               bool_or(twinbox_uuid(given) IS NULL AND value = given AND NOT starts_with(given, 'group-')) AS has_key
                        FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(line)))) AS parts
    WHERE line ~ CASE current_setting('twinbox.is_irreversible', true) WHEN 'true' THEN ',' ELSE ', +\S' END
      AND sorted.key IS NULL AND unknown IS NOT NULL
      AND (selects OR has_key AND line ~ ', +\S' AND current_setting('twinbox.is_irreversible', true) = 'true')
  )
  SELECT ARRAY(SELECT key FROM sorted WHERE key IS NOT NULL ORDER BY n)
         || ARRAY(SELECT twinbox_split(string_agg(line, E'\n' ORDER BY n)) FROM sorted WHERE key IS NULL)
  WHERE NOT EXISTS (
    SELECT FROM doubtful
    WHERE twinbox_refuse(format('The id %L is ambiguous, so nothing was done. It may be a list, or a single key%s. '
                                'For a list, give each id a line or an argument of its own.', left(key, 200), hint)) = 0)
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
  ELSIF others = all_pauses AND NOT EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND reason = btrim(its_pause)) THEN
    RAISE EXCEPTION 'No pause has had this name. % stays paused: %.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others IS NULL THEN
    DELETE FROM twinbox_pause WHERE (part, name) = (its_part, its_name) AND all_pauses IS NOT NULL;
  ELSE
    PERFORM twinbox_set_pauses(its_part, its_name, others) WHERE others <> all_pauses;
    RAISE WARNING '% stays paused: %.', its_name, listed;
  END IF;
  RETURN twinbox_audit_add('resume', why, CASE WHEN all_pauses IS DISTINCT FROM others THEN ARRAY[its_part || ' ' || its_name] END);
END
$$;
