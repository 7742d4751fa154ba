-- The produce functions. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== produce_accept_changed
-- Marks changed rows as accepted by an operator, so that they are no longer reported. Their new payloads are not emitted.

CREATE OR REPLACE FUNCTION produce_accept_changed(ids uuid[], reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH open AS (
    SELECT id
    FROM produce_changed
    WHERE id IN (SELECT unnest(ids)) AND accepted_hash IS DISTINCT FROM payload_hash
    -- Lock the rows in the same order as produce does, to avoid a deadlock.
    ORDER BY id
    FOR UPDATE
  ),
  accepted AS (
    UPDATE produce_changed SET accepted_hash = payload_hash WHERE id IN (TABLE open) RETURNING id
  )
  SELECT twinbox_audit_add('accept_changed', reason, array_agg(CAST(id AS text)))
  FROM accepted
$$;

-- ==== produce_allow
-- Lets the next run of a source exceed twinbox.produce.max-events up to the given number, and twinbox.produce.max-amount up to the given amount.
-- Each reason allows one run, so that a repeated command lets no rows through that nobody has seen.

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, its_amount numeric, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  allowed CONSTANT text := concat_ws(' and ', its_events || ' events', 'the amount ' || its_amount);
  earlier twinbox_audit;
BEGIN
  IF '' IN (its_topic, its_source) THEN
    RAISE EXCEPTION 'No topic with a query is selected. Add --topic=NAME, or run this in the topic''s folder.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF allowed = '' THEN
    RAISE EXCEPTION 'Add --events, --amount or both.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF its_events < 0 OR its_amount < 0 OR its_amount >= 'Infinity' THEN
    RAISE EXCEPTION 'The number of events must not be negative, and the amount must be a number from 0 on.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  SELECT * INTO earlier
  FROM twinbox_audit AS a
  WHERE action = 'produce_allow' AND a.reason = btrim(produce_allow.reason) AND greatest(its_events, its_amount) > 0
    AND split_part(ids[1], ' of ', 1) ~ '[1-9]' AND substring(ids[1] FROM ' of (.*)') = format('%s from %s', its_topic, its_source)
  ORDER BY id;
  IF FOUND THEN
    RAISE WARNING 'Skipped, because repair % (produce-allow, by % at %) has already allowed % for this reason. To decide a second time, give another --reason.',
      earlier.id, earlier.who, date_trunc('second', earlier.at), earlier.ids[1];
    RETURN 0;
  END IF;
  INSERT INTO produce_allowance VALUES (its_topic, its_source, coalesce(its_events, 0), its_amount)
  ON CONFLICT ON CONSTRAINT produce_allowance_pkey DO UPDATE SET events = excluded.events, amount = excluded.amount;
  PERFORM twinbox_audit_add('produce_allow', reason, ARRAY[format('%s of %s from %s', allowed, its_topic, its_source)]);
  RETURN its_events;
END
$$;

-- ==== produce_allow
-- Allows a number of events, and no amount.

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT produce_allow(its_topic, its_source, its_events, NULL, reason)
$$;

-- ==== produce_billed_today
-- Returns how many bytes BigQuery may have billed for the runs of a source since midnight UTC.

CREATE OR REPLACE FUNCTION produce_billed_today(topic text, source text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  -- Take a lock, so that runs that start at the same time see each other's costs.
  PERFORM pg_advisory_xact_lock(hashtextextended(concat_ws(chr(31), 'produce_run', topic, source), 0));
  -- If a run crashed before recording its BigQuery cost, assume that it was billed for its whole byte limit.
  RETURN (SELECT coalesce(sum(coalesce(r.bytes_billed, r.max_bytes_billed)), 0)
          FROM produce_run AS r
          WHERE r.topic_name = topic
            AND r.source = produce_billed_today.source
            AND r.started_at >= date_trunc('day', now(), 'UTC'));
END
$$;

-- ==== produce_changed_again
-- A trigger that alerts operators again when the source row of an emitted event changes another time.

CREATE OR REPLACE FUNCTION produce_changed_again()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  -- The source row has changed again, so an operator must accept it again. But do not keep asking about a row that flips between the same payloads.
  -- It stays accepted if it has had the new payload twice before.
  new.accepted_hash := CASE WHEN old.accepted_hash = old.payload_hash AND cardinality(array_positions(old.earlier_hashes, new.payload_hash)) > 1
                            THEN new.payload_hash END;
  new.earlier_hashes := (old.payload_hash || old.earlier_hashes)[1 : 20];
  RETURN new;
END
$$;

-- ==== produce_changed_summary
-- Summarises the source rows that changed after their event was emitted, except for changes that an operator has accepted.

CREATE OR REPLACE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not emitted, because the event_key already exists with another payload or other attributes%s: %s%s. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again for another time, or after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

-- ==== produce_check_rows
-- Validates a page of BigQuery rows, passed as one array for each column. Returns each row with its event id and, if it is invalid, the reason.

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

-- ==== produce_clear_rejects
-- Deletes the rejected rows of a source, and records their keys in the audit trail.

CREATE OR REPLACE FUNCTION produce_clear_rejects(topic text, source text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH cleared AS (
    DELETE FROM produce_reject AS r
    WHERE r.topic_name = topic
      AND r.source = produce_clear_rejects.source
    RETURNING CAST(coalesce(outbox_event_id(topic, r.source, nullif(r.event_key, '')), r.id) AS text) AS event
  )
  SELECT twinbox_audit_add('produce_clear_rejects', reason, array_agg(event))
  FROM cleared
$$;

-- ==== produce_content_hash
-- Returns the hash of a row's payload, extended if its attributes are not those of its event. A row has changed if this is not the event's hash.

CREATE OR REPLACE FUNCTION produce_content_hash(payload_hash bytea, attributes_hash bigint, known_attributes bigint)
RETURNS bytea
LANGUAGE sql
IMMUTABLE
PARALLEL SAFE
RETURN CASE WHEN attributes_hash <> known_attributes THEN payload_hash || int8send(attributes_hash) ELSE payload_hash END;

-- ==== produce_first_unread
-- Returns the timestamp at which a source's unread rows begin, as a value for the setting twinbox.produce.from.

CREATE OR REPLACE FUNCTION produce_first_unread(its_topic text, its_source text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT to_char(max(read) AT TIME ZONE 'UTC' + interval '1 microsecond', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
  FROM (SELECT topic_name, source, watermark
        FROM produce_watermark
        -- For a backfill, prefer the times in produce_run, because its watermark may be much later than the newest row that it read.
        WHERE backfill = '' OR (topic_name, source, backfill) NOT IN (SELECT topic_name, source, backfill FROM produce_run)
        UNION ALL
        -- Also use the newest timestamp that each run has read, because a failed run does not save it as the watermark.
        SELECT topic_name, source, newest FROM produce_run) AS position (topic_name, source, read)
  WHERE (topic_name, source) = (its_topic, its_source)
$$;

-- ==== produce_invalid_json
-- Returns why PostgreSQL cannot store a text as JSON, or NULL if it can. BigQuery accepts more, such as an escaped NUL, and one invalid row must
-- not fail a whole page of rows.

CREATE OR REPLACE FUNCTION produce_invalid_json(attributes text)
RETURNS text
LANGUAGE plpgsql
IMMUTABLE
STRICT
PARALLEL SAFE
AS $$
BEGIN
  PERFORM CAST(attributes AS jsonb);
  RETURN NULL;
EXCEPTION
  WHEN data_exception OR program_limit_exceeded THEN
    RETURN 'attributes are not JSON that PostgreSQL can store: ' || sqlerrm;
END
$$;

-- ==== produce_known
-- Returns the hash of the payload with which an event was first emitted, or NULL for a new event.

CREATE OR REPLACE FUNCTION produce_known(event uuid)
RETURNS TABLE (known_hash bytea)
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce((SELECT payload_hash FROM pubsub_outbox WHERE id = event), (SELECT payload_hash FROM pubsub_outbox_done WHERE id = event))
$$;

-- ==== produce_known_attributes
-- Returns the hash of the attributes with which an event was first emitted or scheduled, or NULL if they are unknown.

CREATE OR REPLACE FUNCTION produce_known_attributes(event uuid)
RETURNS bigint
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  RETURN coalesce((SELECT attributes_hash FROM pubsub_outbox_done WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox WHERE id = event),
                  (SELECT outbox_attributes_hash(attributes) FROM pubsub_outbox_scheduled WHERE id = event));
END
$$;

-- ==== produce_recall_names
-- Copies the topic and source names of earlier runs into twinbox_name, so that a rename can be detected. The watermarks do not record a query, so
-- assume that every topic with this source has run the given query.

-- Call this function before twinbox_use_names, so that a topic that has read its source before is not mistaken for a renamed one.
CREATE OR REPLACE FUNCTION produce_recall_names(its_topic text, its_source text, query_hash text)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH own AS (
    SELECT FROM produce_watermark WHERE topic_name = its_topic AND source = its_source
  )
  INSERT INTO twinbox_name
  SELECT 'twinbox.source', its_topic, its_source FROM own
  UNION
  SELECT 'query.sql', query_hash, topic_name
  FROM produce_watermark
  WHERE source = its_source
    AND query_hash <> ''
  ON CONFLICT DO NOTHING
$$;

-- ==== produce_record_preview
-- Records or updates the bytes that BigQuery has billed for a query of the command preview.

CREATE OR REPLACE FUNCTION produce_record_preview(its_id uuid, its_topic text, its_source text, max_bytes bigint, bytes bigint)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO produce_preview (id, topic_name, source, max_bytes_billed, bytes_billed)
  VALUES (its_id, its_topic, its_source, max_bytes, bytes)
  ON CONFLICT ON CONSTRAINT produce_preview_pkey DO UPDATE SET bytes_billed = excluded.bytes_billed
$$;

-- ==== produce_record_tables
-- Records which BigQuery tables a topic's query reads, when produce starts.

CREATE OR REPLACE FUNCTION produce_record_tables(its_topic text, its_source text, its_tables text[])
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO produce_table
  SELECT its_topic, its_source, lower(name) FROM unnest(its_tables) AS name
  ON CONFLICT DO NOTHING
$$;

-- ==== produce_refuse_copies
-- Fails if one of the event keys was emitted under an earlier name of the topic or the source, and otherwise returns NULL.

CREATE OR REPLACE FUNCTION produce_refuse_copies(its_topic text, its_source text, event_keys text[])
RETURNS boolean
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH earlier AS MATERIALIZED (
    SELECT DISTINCT topic_name, source
    FROM produce_watermark AS w
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by) WHERE setting = 'query.sql' AND own.value = its_topic))
      -- Skip a topic and source that have run alongside the current ones. They are not former names, but belong to another query, whose event keys
      -- may match by coincidence.
      AND NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                        AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source)))
  )
  SELECT twinbox_refuse(format(
    'This time range has rows that were already emitted to the topic %s with the source %s. They would be applied again, so backfill only from twinbox.produce.from on. If that name is still in use beside this one, repeat the backfill after its next run',
    topic_name, source)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(event_keys) AS key WHERE outbox_origin(outbox_event_id(topic_name, source, key)) IS NOT NULL)
$$;

-- ==== produce_refuse_early_start
-- Fails if a run would repeat rows because twinbox.produce.from is too early after a rename or its rollback, and otherwise returns NULL.

-- It needs more evidence than produce_refuse_copies, because a second topic or source must be able to start with the old rows.
CREATE OR REPLACE FUNCTION produce_refuse_early_start(
  its_topic text, its_source text, topics text[], event_keys text[], hashes bytea[], watermarks timestamptz[])
RETURNS boolean
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH consumer AS (
    SELECT used_by AS name FROM twinbox_name WHERE setting = 'topic.name' AND value = its_topic
  ),
  earlier AS MATERIALIZED (
    SELECT DISTINCT topic_name, source, produce_first_unread(topic_name, source) AS unread, is_same_data
    FROM produce_watermark AS w,
         LATERAL (SELECT ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (its_topic, its_source)),
                         ARRAY(SELECT table_name FROM produce_table WHERE (topic_name, source) = (w.topic_name, w.source))) AS tables (own, other),
         LATERAL (SELECT own && other AND (own <@ other OR own @> other)) AS query (is_same_data)
    -- Another topic counts only if it has had a consumer of this one, under any of the consumer's names.
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT value FROM twinbox_name WHERE setting = 'topic.name' AND used_by IN (
               TABLE consumer UNION SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by)
                                    WHERE setting = 'twinbox.consumer' AND own.value IN (TABLE consumer))))
      AND (topic_name, source) <> (its_topic, its_source)
      -- The rows of other tables may be equal by coincidence, so skip their query if it runs beside this one. With the same tables, that would
      -- look like a rename that was rolled back.
      AND (is_same_data OR NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                                         AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source))))
  )
  SELECT twinbox_refuse(format(
    'This run has rows that were already emitted to the topic %s with the source %s, and would be applied again. Set twinbox.produce.from=%s to begin where that query has stopped (docs/change-a-running-system.md#change-a-name). If this error remains, the query reads older rows too: for a DATE column, set the next midnight, and otherwise exclude the old rows in query.sql%s',
    topic_name, source, unread, CASE WHEN NOT is_same_data THEN '. Only if that name is still in use beside this one, repeat the run after its next run'
                                     ELSE '. Only if both queries are meant to emit these rows, add a field to the payload that tells their events apart' END)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(topics, event_keys, hashes, watermarks) AS row (topic, key, hash, watermark),
                            produce_known(outbox_event_id(coalesce(nullif(topic, its_topic), topic_name), source, key))
                -- The keys of another source may match by coincidence, and a newer row with another payload may be a correction.
                WHERE known_hash = hash OR known_hash IS NOT NULL AND source = its_source AND (watermark < CAST(unread AS timestamptz)) IS NOT FALSE)
  ORDER BY unread DESC
$$;

-- ==== produce_set_watermark
-- Sets the watermark from which the next run of a source reads. Events that have already been emitted are not emitted again.

CREATE OR REPLACE FUNCTION produce_set_watermark(topic text, source text, watermark timestamptz, reason text)
RETURNS timestamptz
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  IF watermark > now() THEN
    RAISE EXCEPTION '% is in the future. Rows before it would never be read.', watermark USING ERRCODE = 'invalid_parameter_value';
  END IF;
  -- A concurrent run of `produce` will notice this change to the watermark, and will not overwrite it.
  UPDATE produce_watermark AS w
  SET watermark = produce_set_watermark.watermark,
      updated_at = clock_timestamp()
  WHERE w.topic_name = topic
    AND w.source = produce_set_watermark.source
    AND w.until IS NULL;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'Source % of topic % has no watermark yet. Its first run starts at twinbox.produce.from.', source, topic
      USING ERRCODE = 'no_data_found';
  END IF;
  PERFORM twinbox_audit_add('produce_set_watermark', reason, ARRAY[topic, source, CAST(watermark AS text)]);
  RETURN watermark;
END
$$;

-- ==== produce_similar_topics
-- Returns possible former names of a topic, to detect a rename. These are topics with the same query or source name that may read the same BigQuery
-- tables. If there are none, registers the query for this topic. Call this function before twinbox_use_names.

CREATE OR REPLACE FUNCTION produce_similar_topics(its_topic text, its_source text, query_hash text, its_tables text[])
RETURNS TABLE (name text, has_known_tables boolean)
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT produce_recall_names(its_topic, its_source, query_hash);

  WITH other AS (
    SELECT value AS name,
           -- The other topic's BigQuery tables may be unknown, if it has not run since V39 began to record them.
           -- Tables that were recorded for another source say nothing about this source.
           EXISTS (
             SELECT FROM produce_table
             WHERE topic_name = value
               AND (source = its_source OR NOT EXISTS (SELECT FROM produce_watermark WHERE topic_name = value AND source = its_source))
           ) AS has_known_tables,
           EXISTS (
             SELECT FROM produce_table, unnest(its_tables) AS given, lower(given) AS own
             WHERE topic_name = value
               AND (table_name = own
                    OR table_name LIKE '%*' AND starts_with(own, rtrim(table_name, '*'))
                    OR own LIKE '%*' AND starts_with(table_name, rtrim(own, '*')))
           ) AS shares_table
    FROM twinbox_name
    WHERE setting = 'query.sql' AND used_by = query_hash AND value <> its_topic
  ),
  suspect AS (
    SELECT name, has_known_tables FROM other WHERE shares_table OR NOT has_known_tables OR cardinality(its_tables) = 0
  ),
  allowed AS (
    INSERT INTO twinbox_name
    SELECT 'query.sql', query_hash, its_topic WHERE EXISTS (TABLE other) AND NOT EXISTS (TABLE suspect)
    ON CONFLICT DO NOTHING
  )
  SELECT * FROM suspect ORDER BY name
$$;

-- ==== produce_since
-- Returns the time from which a run reads: the watermark minus the lookback, but no earlier than the configured beginning.

-- The lookback lets a run find rows that reached BigQuery late.
CREATE OR REPLACE FUNCTION produce_since(beginning timestamptz, watermark timestamptz, lookback interval)
RETURNS timestamptz
LANGUAGE sql
IMMUTABLE
-- Subtract the lookback in UTC, where every day has 24 hours.
RETURN greatest(beginning, (watermark AT TIME ZONE 'UTC' - lookback) AT TIME ZONE 'UTC');

-- ==== produce_try_names
-- Runs the check for renamed topics and sources without saving anything, and returns the renamed settings. The command `preview` uses it to
-- predict whether `produce` would refuse to start.

CREATE OR REPLACE FUNCTION produce_try_names(its_topic text, its_source text, query_hash text, its_tables text[])
RETURNS TABLE (setting text, used_by text, value text, known text)
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  PERFORM FROM produce_similar_topics(its_topic, its_source, query_hash, its_tables);
  RETURN QUERY SELECT * FROM twinbox_use_names('{twinbox.source,query.sql}', ARRAY[its_topic, query_hash], ARRAY[its_source, its_topic]);
  RAISE SQLSTATE 'TWUND';
EXCEPTION WHEN SQLSTATE 'TWUND' THEN
END
$$;
