-- Limits the length of new event keys, and keeps repairs from reading the whole audit trail or all rejected rows.

SELECT twinbox_lock_with_retries('LOCK produce_reject, twinbox_audit IN SHARE MODE');

CREATE INDEX produce_reject_by_event ON produce_reject (outbox_event_id(topic_name, source, event_key));

CREATE INDEX twinbox_audit_by_time ON twinbox_audit (at);

-- A whole reason may not fit into a B-tree.
CREATE INDEX twinbox_audit_by_reason ON twinbox_audit USING hash (reason);

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION inbox_discard(ids bigint[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
DECLARE
  one       record;
  discarded bigint[];
BEGIN
  FOR one IN
    WITH wanted AS MATERIALIZED (
      SELECT id, consumer, idempotency_key, ordering_key
      FROM transactional_inbox_dead_letter
      -- With IS NULL, the planner might search a whole partial index, instead of the primary key.
      WHERE id IN (SELECT unnest(ids)) AND num_nulls(discarded_at) = 1
    ),
    -- Put the message key into the inbox, so that later duplicates are skipped. If a duplicate is being applied now, the INSERT waits for it.
    taken AS (
      INSERT INTO transactional_inbox (consumer, idempotency_key)
      SELECT consumer, idempotency_key
      FROM wanted
      WHERE CASE WHEN idempotency_key IS NOT NULL THEN call_prevent(consumer, idempotency_key) END
      ORDER BY id
      ON CONFLICT DO NOTHING
      RETURNING consumer, idempotency_key
    )
    SELECT id, idempotency_key
    FROM wanted
    WHERE idempotency_key IS NULL OR (consumer, idempotency_key) IN (TABLE taken)
    -- In this order, inbox_wake_next searches each ordering key only once.
    ORDER BY consumer, ordering_key, id
  LOOP
    UPDATE transactional_inbox_dead_letter
    SET discarded_at = now(),
        replay = false
    WHERE id = one.id AND num_nulls(discarded_at) = 1 AND idempotency_key IS NOT DISTINCT FROM one.idempotency_key;
    IF FOUND THEN
      discarded := array_append(discarded, one.id);
    END IF;
  END LOOP;
  RETURN twinbox_audit_add('inbox_discard', reason, (SELECT array_agg(CAST(id AS text) ORDER BY id) FROM unnest(discarded) AS id));
END
$$;

CREATE OR REPLACE FUNCTION inbox_wake_next()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
SET enable_seqscan TO off
-- Reuse plans, because planning the function's statement would take longer than running it.
SET plan_cache_mode TO force_generic_plan
SECURITY DEFINER
AS $$
DECLARE
  line      CONSTANT text := ROW(statement_timestamp(), old.consumer, old.ordering_key);
  searched  CONSTANT text[] := nullif(current_setting('twinbox.searched', true), '');
  following bigint;
BEGIN
  -- The index still has the messages that this transaction has discarded, so passing them again for each would take quadratic time.
  IF searched[1] = line AND old.id <@ CAST(searched[2] AS int8range) THEN
    RETURN NULL;
  END IF;
  SELECT id INTO following
  FROM transactional_inbox_dead_letter
  WHERE consumer = old.consumer
    AND ordering_key = old.ordering_key
    AND id > old.id
    AND discarded_at IS NULL
  ORDER BY id
  LIMIT 1
  -- If another transaction is deleting the next message, this query waits for it to commit, and then selects the following message.
  FOR NO KEY UPDATE;
  IF FOUND THEN
    -- Wake the next message only if it was waiting for this one. Dead letters and scheduled retries keep their due_at.
    UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE id = following AND due_at IS NULL;
  END IF;
  IF tg_op = 'UPDATE' THEN
    PERFORM set_config('twinbox.searched', CAST(ARRAY[line, CAST(int8range(old.id, following) AS text)] AS text), true);
  END IF;
  RETURN NULL;
END
$$;

CREATE OR REPLACE FUNCTION outbox_key_refusal(source text, event_key text)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN octet_length(event_key) > 10000
              THEN 'event_key has ' || CAST(octet_length(event_key) AS text) || ' bytes; the limit is 10000. Use the id of what has happened, or a hash'
            WHEN octet_length(source) > 10000 THEN 'source has ' || CAST(octet_length(source) AS text) || ' bytes; the limit is 10000' END;

COMMENT ON FUNCTION outbox_key_refusal(text,text) IS
  'Returns why an event key or a source is too long for a new event, or NULL. Callers must still accept an event that exists, as a duplicate.';

CREATE OR REPLACE FUNCTION outbox_put(
  topic        text,
  payload      bytea,
  attributes   jsonb DEFAULT '{}',
  ordering_key text DEFAULT NULL,
  event_key    text DEFAULT NULL,
  source       text DEFAULT 'service')
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  event_id uuid := coalesce(outbox_event_id(topic, source, event_key), outbox_new_id());
BEGIN
  IF btrim(event_key) = '' THEN
    RAISE EXCEPTION 'event_key is blank. Pass the key that identifies the event, or NULL.' USING ERRCODE = 'check_violation';
  ELSIF outbox_key_refusal(source, event_key) IS NOT NULL AND outbox_origin(event_id) IS NULL THEN
    RAISE EXCEPTION '%', outbox_key_refusal(source, event_key) USING ERRCODE = 'check_violation';
  END IF;
  IF ordering_key IS NOT NULL THEN
    -- Events of an ordering key are published in the order of seq. Lock the key, so that their transactions also commit in that order.
    PERFORM pg_advisory_xact_lock(hashtextextended(concat_ws(chr(31), 'outbox_put', topic, ordering_key), 0));
  END IF;
  IF current_setting('session_replication_role') = 'replica' THEN
    PERFORM set_config('twinbox.emitting', 'on', true);
  END IF;
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key)
  SELECT event_id, topic, source, event_key, payload, coalesce(attributes, '{}'), ordering_key
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF FOUND THEN
    RETURN event_id;
  END IF;

  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, now(), is_later => false, is_in_doubt => current_setting('twinbox.doubt', true) <> '');
  RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION outbox_schedule(
  topic        text,
  payload      bytea,
  attributes   jsonb DEFAULT '{}',
  ordering_key text DEFAULT NULL,
  event_key    text DEFAULT NULL,
  source       text DEFAULT 'service',
  due_at       timestamptz DEFAULT NULL)
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  -- During a dry run of a handler (the command `rehearse`), the setting twinbox.rehearsal changes the event id. Otherwise, the dry run would not
  -- show events that have already been scheduled, because they would count as duplicates.
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key || coalesce(current_setting('twinbox.rehearsal', true), ''));
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN due_at > now() + interval '100 years' THEN 'due_at is more than 100 years away. Were milliseconds taken for seconds?'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
    WHEN outbox_key_refusal(source, event_key) IS NOT NULL AND outbox_origin(outbox_event_id(topic, source, event_key)) IS NULL
      THEN outbox_key_refusal(source, event_key)
    ELSE 'Pub/Sub would reject this event: ' || outbox_refusal(topic, payload, outbox_attributes(attributes), ordering_key)
  END;
  first_due_at timestamptz;
BEGIN
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION '%', refusal USING ERRCODE = 'check_violation';
  ELSIF due_at < '2000-01-01Z' THEN
    RAISE WARNING 'Event % is due at once, because its due_at is %.', event_id, due_at
      USING HINT = 'Check whether the time comes from a field that is not set. Convert Unix seconds with to_timestamp(seconds).';
  END IF;
  INSERT INTO pubsub_outbox_scheduled (id, topic_name, source, event_key, payload, attributes, ordering_key, due_at)
  SELECT event_id, topic, source, event_key, payload, outbox_attributes(attributes) || doubt, ordering_key, due_at
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_scheduled_pkey DO NOTHING;
  IF FOUND THEN
    -- In a serializable transaction, skip the duplicate check, as reading pubsub_outbox causes serialization failures. outbox_move_due checks
    -- later.
    IF current_setting('transaction_isolation') = 'serializable' OR NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id) THEN
      RETURN event_id;
    END IF;
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
  END IF;

  first_due_at := (SELECT first.due_at FROM pubsub_outbox_scheduled AS first WHERE id = event_id);
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, due_at,
                              is_later => coalesce(abs(extract(EPOCH FROM due_at - first_due_at)) > 86400, due_at > clock_timestamp()),
                              is_in_doubt => doubt <> '{}');
  RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION produce_check_rows(own_topic text, own_source text, event_keys text[], payloads bytea[], all_attributes text[],
                                   ordering_keys text[], topic_names text[], watermarks timestamptz[])
RETURNS TABLE (line bigint, event_key text, payload bytea, attributes text, ordering_key text, watermark timestamptz,
               topic_name text, source text, refusal text, id uuid, payload_hash bytea)
LANGUAGE sql
STABLE
AS $$
  WITH valid AS (
    -- Validate each distinct set of attributes only once, because validating every row would add half to the time of storing the events.
    SELECT topic_name, attributes
    FROM (SELECT DISTINCT coalesce(topic_name, own_topic) AS topic_name, coalesce(attributes, '{}') AS attributes
          FROM unnest(topic_names, all_attributes) AS r (topic_name, attributes)
          OFFSET 0) AS r
    WHERE coalesce(produce_invalid_json(attributes), outbox_refusal(topic_name, '', outbox_attributes(CAST(attributes AS jsonb)), NULL)) IS NULL
  )
  SELECT p.*,
         CASE
           WHEN coalesce(btrim(p.event_key), '') = '' THEN 'event_key is NULL or blank'
           WHEN outbox_key_refusal(p.source, p.event_key) IS NOT NULL
                AND (SELECT known_hash FROM produce_known(outbox_event_id(p.topic_name, p.source, p.event_key))) IS NULL
             THEN outbox_key_refusal(p.source, p.event_key)
           -- PostgreSQL text cannot contain a NUL character, so produce passes the symbol U+2400 in its place.
           WHEN concat(p.event_key, p.attributes, p.ordering_key) LIKE '%' || chr(9216) || '%' THEN 'a column contains a NUL character'
           WHEN (p.topic_name, coalesce(p.attributes, '{}')) IN (TABLE valid)
                AND octet_length(p.payload) < 1000000 AND coalesce(octet_length(p.ordering_key), 0) < 1000 THEN NULL
           ELSE coalesce(produce_invalid_json(p.attributes),
                         outbox_refusal(p.topic_name, p.payload, outbox_attributes(CAST(p.attributes AS jsonb)), p.ordering_key))
         END,
         outbox_event_id(p.topic_name, p.source, p.event_key),
         substr(sha256(p.payload), 1, 16)
  FROM (SELECT r.line, r.event_key, r.payload, r.attributes, nullif(r.ordering_key, '') AS ordering_key, r.watermark,
               coalesce(r.topic_name, own_topic) AS topic_name, own_source AS source
        FROM unnest(event_keys, payloads, all_attributes, ordering_keys, topic_names, watermarks)
             WITH ORDINALITY AS r (event_key, payload, attributes, ordering_key, topic_name, watermark, line)) AS p
  -- OFFSET 0 makes PostgreSQL compute each column only once. Unlike MATERIALIZED, it does not copy the payloads.
  OFFSET 0
$$;

CREATE OR REPLACE FUNCTION twinbox_audit_add(action text, reason text, ids text[])
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  IF coalesce(btrim(reason), '') = '' THEN
    RAISE EXCEPTION 'A reason is required. It is kept in twinbox_audit.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF octet_length(reason) > 10000 OR octet_length(action) > 1000 THEN
    RAISE EXCEPTION 'A reason may have at most 10000 bytes, and the name of an action 1000.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  IF ids IS NULL THEN
    RETURN 0;
  END IF;
  INSERT INTO twinbox_audit (action, reason, ids)
  VALUES (action, btrim(reason), ids);
  RETURN cardinality(ids);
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

CREATE OR REPLACE FUNCTION twinbox_plain_keys(topic text, its_consumer text, ids text[], sources text[], keys text[])
RETURNS TABLE (id text, event_key text)
LANGUAGE sql
STABLE
SET enable_seqscan TO off
AS $$
  WITH listed AS MATERIALIZED (
    SELECT * FROM unnest(ids, sources, keys) AS listed (id, source, key)
  ),
  -- An event that has lost its key can only be found by the id that each source would give it.
  twin AS MATERIALIZED (
    SELECT key, outbox_event_id(topic, other.source, key) AS id FROM listed JOIN pubsub_outbox_source AS other ON topic_name = topic AND other.source <> listed.source
  ),
  shared (key) AS (
    SELECT key FROM twin WHERE id IN (SELECT id FROM pubsub_outbox_done WHERE id = ANY (ARRAY(SELECT id FROM twin)))
    UNION ALL
    SELECT event_key
    FROM (SELECT source, event_key
          FROM (SELECT source, event_key FROM pubsub_outbox UNION ALL SELECT source, event_key FROM pubsub_outbox_scheduled) AS each
          WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = ANY (ARRAY(SELECT left(key, 100) FROM listed))
          UNION SELECT source, key FROM listed) AS known
    GROUP BY event_key
    HAVING count(*) > 1
  )
  SELECT id, key
  FROM listed
  WHERE key NOT IN (TABLE shared)
    AND key !~* '^(stored:|key:|event:|group-)' AND (key ~ '^[\w:/.-]+$' OR ARRAY(SELECT twinbox_split(key)) = ARRAY[key])
    AND (CAST(substring(key FROM '^[0-9]{1,18}$') AS bigint) <= (SELECT pg_sequence_last_value(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id')))) IS NOT TRUE
    AND outbox_origin(twinbox_uuid(key)) IS NULL
    AND NOT EXISTS (SELECT FROM unnest(ARRAY(SELECT consumer FROM twinbox_consumers(topic, its_consumer, NULL))) AS consumer WHERE inbox_knows(consumer, key))
    AND NOT EXISTS (SELECT FROM produce_reject AS r WHERE r.event_key = key)
    AND NOT EXISTS (SELECT FROM pubsub_outbox_source WHERE topic_name = '')
$$;

COMMENT ON FUNCTION twinbox_plain_keys(text,text,text[],text[],text[]) IS
  'Returns those listed events whose key can mean nothing else, which saves asking twinbox_readings once for each consumer.';

CREATE OR REPLACE FUNCTION twinbox_spell_keys(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[], keys text[])
RETURNS TABLE (id text, spelled text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SET jit TO off
SECURITY DEFINER
AS $$
  WITH found AS MATERIALIZED (
    SELECT DISTINCT id, event_key, event, topic_name AS topic, source
    FROM unnest(ids, keys) AS listed (id, event_key),
         coalesce(twinbox_uuid(id), (SELECT inbox_event_id(attributes) FROM transactional_inbox_dead_letter AS l
                                     WHERE l.id = CAST(substring(listed.id FROM '^[0-9]{1,18}$') AS bigint))) AS event,
         outbox_origin(event)
    WHERE topic_name IS NOT NULL
  ),
  plain AS MATERIALIZED (
    SELECT id, event_key
    FROM (SELECT topic, array_agg(id) AS ids, array_agg(source) AS sources, array_agg(event_key) AS keys
          FROM (SELECT *, row_number() OVER (PARTITION BY topic) / 1000 AS batch FROM found WHERE event = outbox_event_id(topic, source, event_key)) AS each
          WHERE coalesce(CAST(nullif(current_setting('twinbox.any_source', true), '') AS boolean), its_source = '')
             -- Commands always try these sources.
             OR source = 'service' OR source = its_source AND topic = its_topic
          GROUP BY topic, batch) AS batch,
         twinbox_plain_keys(topic, its_consumer, batch.ids, sources, batch.keys)
  ),
  listed AS (
    SELECT id, given, event, topic
    FROM found, unnest(ARRAY[event_key, 'event:' || event_key]) AS given
    WHERE id IN (SELECT id FROM found EXCEPT SELECT id FROM plain)
  ),
  -- A key may be passed to a command for any of the topic's consumers, for no consumer (''), or for the outbox (NULL).
  command AS (
    SELECT topic, spellings, consumer, coalesce(key_parts, 'attributes.outbox_id') AS key_parts, row_number() OVER () AS n
    FROM (SELECT topic, array_agg(given) AS spellings FROM listed GROUP BY topic) AS topics,
         LATERAL (SELECT * FROM twinbox_consumers(topic, CASE WHEN its_topic IN (topic, '') THEN its_consumer END, own_key_parts)
                  UNION VALUES ('', NULL), (NULL, NULL)) AS consumers
  ),
  reading AS MATERIALIZED (
    SELECT n, given, event AS selected, key
    FROM command, twinbox_readings(topic, CASE WHEN its_topic IN (topic, '') THEN its_source END, command.consumer, key_parts, spellings)
    WHERE is_known AND NOT is_ambiguous
      AND (given !~ '[^\w:/.-]' OR NOT EXISTS (SELECT FROM twinbox_readings(topic, '', command.consumer, key_parts, ARRAY(SELECT twinbox_split(given) EXCEPT SELECT given)) AS part
                                                WHERE part.is_known))
  ),
  tried AS (
    SELECT id, event, given, count(DISTINCT n) = count(DISTINCT n) FILTER (WHERE selected = event OR key = outbox_message_key(key_parts, event)) AS works
    FROM listed JOIN command USING (topic) LEFT JOIN reading USING (n, given)
    GROUP BY id, event, given
  )
  TABLE plain
  UNION ALL
  (SELECT DISTINCT ON (id) id, CASE
     WHEN works THEN given
     WHEN EXISTS (SELECT FROM pubsub_outbox WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = CAST(event AS text)) THEN upper(CAST(event AS text))
     ELSE CAST(event AS text) END
   FROM tried
   ORDER BY id, works DESC, length(given))
$$;
