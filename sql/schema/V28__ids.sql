-- An id can name a stored message, a message key or an event. One function lists its readings, and commands refuse an id whose
-- readings differ. R__roles.sql sets the final search paths.

CREATE TABLE twinbox_erased (
  event    uuid NOT NULL,
  consumer text COLLATE "C" NOT NULL,
  key      text COLLATE "C" NOT NULL,
  CONSTRAINT twinbox_erased_pkey PRIMARY KEY (event, consumer, key)
);

CREATE INDEX twinbox_erased_by_key ON twinbox_erased (consumer, key);

COMMENT ON TABLE twinbox_erased IS
  'The keys of erased events for consumers with their own twinbox.consume.key. They cannot be computed once the payload is gone.';

CREATE FUNCTION inbox_key_parts(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(
    (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = its_consumer HAVING count(*) = 1),
    'attributes.outbox_id')
$$;

COMMENT ON FUNCTION inbox_key_parts(text) IS 'The recorded twinbox.consume.key of a consumer or, if that is not certain, the default.';

-- As in V20, but without a capturing regular expression, which is too slow for a scan.
CREATE OR REPLACE FUNCTION inbox_event_id(attributes json)
RETURNS uuid
LANGUAGE sql
IMMUTABLE
-- The operator ->> fails if any attribute has a NUL.
RETURN twinbox_uuid(split_part(split_part(replace(CAST(attributes AS text), '"outbox_id" :', '"outbox_id":'), '"outbox_id":', 2), '"', 2));

CREATE FUNCTION outbox_origin(event uuid, OUT topic_name text, OUT source text)
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT topic_name, source FROM pubsub_outbox WHERE id = event
  UNION ALL
  SELECT topic_name, source FROM pubsub_outbox_done WHERE id = event
  LIMIT 1
$$;

COMMENT ON FUNCTION outbox_origin(uuid) IS 'The topic and source of an event. NULL if this outbox has never had it.';

CREATE FUNCTION outbox_message_key(key_parts text, event uuid)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT inbox_message_key(key_parts, payload, CAST(coalesce(attributes, '{}') || jsonb_build_object('outbox_id', event) AS json),
                           (SELECT message_id FROM pubsub_outbox_done WHERE id = event))
  FROM (SELECT) AS one
  LEFT JOIN pubsub_outbox ON id = event
$$;

COMMENT ON FUNCTION outbox_message_key(text, uuid) IS 'The key that a consumer finds in an event. NULL if it has none, or its payload is gone.';

-- From events to messages and back ----------------------------------------------------------------------------------------

CREATE FUNCTION inbox_messages_of(its_consumer text, key_parts text, events uuid[])
RETURNS TABLE (event uuid, key text, stored bigint)
LANGUAGE sql
STABLE
AS $$
  WITH keyed AS MATERIALIZED (
    SELECT id AS event,
           CASE WHEN key_parts = 'attributes.outbox_id' THEN CAST(id AS text)
                ELSE coalesce(outbox_message_key(key_parts, id),
                              (SELECT min(key) FROM twinbox_erased WHERE event = id AND consumer = its_consumer),
                              CASE WHEN inbox_knows(its_consumer, CAST(id AS text)) THEN CAST(id AS text) END)
           END AS key
    FROM (SELECT DISTINCT unnest(events)) AS given (id)
    WHERE id IS NOT NULL
  ),
  not_received AS MATERIALIZED (
    SELECT event FROM keyed WHERE NOT inbox_knows(its_consumer, key)
  ),
  -- They may be stored under another key, or without one. This reads all of the consumer's stored messages.
  under_another_key AS (
    SELECT event, l.idempotency_key AS key, l.id
    FROM transactional_inbox_dead_letter AS l
    JOIN not_received ON event = inbox_event_id(l.attributes)
    WHERE l.consumer = its_consumer AND EXISTS (TABLE not_received)
  )
  SELECT event, key, (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key)
  FROM keyed
  UNION ALL
  TABLE under_another_key
$$;

COMMENT ON FUNCTION inbox_messages_of(text, text, uuid[]) IS 'The keys and stored messages of events for one consumer, as far as they are known.';

CREATE FUNCTION outbox_events_of(topic text, its_consumer text, key_parts text, keys text[], read_payloads boolean)
RETURNS TABLE (key text, event uuid)
LANGUAGE sql
STABLE
AS $$
  SELECT key, event FROM twinbox_erased WHERE consumer = its_consumer AND key = ANY (keys)
  UNION
  SELECT key, id
  FROM (SELECT id, inbox_message_key(key_parts, payload, CAST(attributes || jsonb_build_object('outbox_id', id) AS json),
                                     CASE WHEN key_parts LIKE '%message-id%' THEN (SELECT message_id FROM pubsub_outbox_done WHERE id = o.id) END)
        FROM pubsub_outbox AS o
        WHERE read_payloads AND key_parts <> 'attributes.outbox_id' AND keys <> '{}' AND topic_name = topic
        OFFSET 0) AS event (id, key)
  WHERE key IN (SELECT unnest(keys))
$$;

COMMENT ON FUNCTION outbox_events_of(text, text, text, text[], boolean) IS
  'The events that have these keys for a consumer with its own twinbox.consume.key: erased ones and, with read_payloads, those that one scan of the topic finds.';

-- Readings ----------------------------------------------------------------------------------------------------------------

CREATE FUNCTION twinbox_spellings(ids text[])
RETURNS TABLE (given text, kind text, value text, number bigint)
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT given, kind, value, CASE WHEN kind = 'stored' AND value ~ '^[0-9]{1,18}$' THEN CAST(value AS bigint) END
  FROM (SELECT DISTINCT unnest(ids)) AS id (given),
       LATERAL (VALUES ('stored', given), ('key', given), ('event', given),
                       (lower(substring(given FROM '(?i)^(stored|key|event):.')), substr(given, strpos(given, ':') + 1))) AS spelling (kind, value)
  WHERE kind IN ('key', 'event') AND given IS NOT NULL OR kind = 'stored' AND value ~ '^[0-9]{1,18}$'
$$;

COMMENT ON FUNCTION twinbox_spellings(text[]) IS 'A step of twinbox_readings. What ids could mean, with their prefix and without.';

CREATE FUNCTION twinbox_read_as_message(topic text, its_consumer text, key_parts text, ids text[], read_payloads boolean)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH message AS MATERIALIZED (
    SELECT given, kind, value,
           coalesce(inbox_event_id(l.attributes),
                    CASE WHEN key_parts = 'attributes.outbox_id' OR outbox_origin(twinbox_uuid(m.key)) IS NOT NULL THEN twinbox_uuid(m.key) END) AS event,
           coalesce(l.consumer, its_consumer) AS consumer, m.key, coalesce(l.id, number) AS stored,
           -- The row is deleted when its message takes effect. Its id must not come to mean something else then.
           l.id IS NOT NULL OR CASE kind
             WHEN 'key' THEN inbox_knows(its_consumer, value)
             ELSE number BETWEEN 1 AND (SELECT coalesce(pg_sequence_last_value(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id')), 0))
           END AS is_known
    FROM twinbox_spellings(ids)
    LEFT JOIN LATERAL (
      SELECT * FROM transactional_inbox_dead_letter WHERE id = number
      UNION ALL
      SELECT * FROM transactional_inbox_dead_letter WHERE kind = 'key' AND consumer = its_consumer AND dead_letter_key = 'key:' || value
      OFFSET 0) AS l ON true
    CROSS JOIN LATERAL (SELECT CASE kind WHEN 'key' THEN value ELSE l.idempotency_key END) AS m (key)
    WHERE kind <> 'event' AND its_consumer IS NOT NULL
  )
  TABLE message
  UNION
  SELECT given, kind, value, e.event, consumer, key, stored, true
  FROM message
  JOIN outbox_events_of(topic, its_consumer, key_parts,
                        ARRAY(SELECT key FROM message WHERE consumer = its_consumer AND key <> coalesce(CAST(event AS text), '')), read_payloads) AS e USING (key)
  WHERE consumer = its_consumer
$$;

COMMENT ON FUNCTION twinbox_read_as_message(text, text, text, text[], boolean) IS 'A step of twinbox_readings.';

CREATE FUNCTION twinbox_read_as_event(topic text, its_source text, its_consumer text, key_parts text, ids text[])
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH spelling AS MATERIALIZED (
    SELECT * FROM twinbox_spellings(ids)
  ),
  -- A consumer's settings may lack the source.
  source (name) AS (
    SELECT its_source UNION SELECT 'service' UNION SELECT source FROM produce_watermark WHERE topic_name = topic
  ),
  candidate (given, value, event) AS (
    SELECT given, value, twinbox_uuid(value) FROM spelling WHERE kind = 'event'
    UNION
    SELECT given, value, outbox_event_id(topic, name, value) FROM spelling, source WHERE kind = 'event' AND name <> ''
    UNION
    SELECT given, value, outbox_event_id(topic, (SELECT (outbox_origin(coalesce(inbox_event_id(attributes), twinbox_uuid(idempotency_key)))).source
                                                 FROM transactional_inbox_dead_letter WHERE id = CAST(value AS bigint)), value)
    FROM spelling
    WHERE kind = 'event' AND value ~ '^[0-9]{1,18}$'
  ),
  event AS MATERIALIZED (
    SELECT given, value, event,
           outbox_origin(event) IS NOT NULL
           OR inbox_knows(its_consumer, CAST(event AS text)) AND (key_parts = 'attributes.outbox_id' OR twinbox_uuid(value) IS NULL)
           OR event IN (SELECT unnest(ARRAY[id, outbox_event_id(topic_name, source, event_key)]) FROM produce_reject
                        WHERE id IN (SELECT event FROM candidate) OR event_key IN (SELECT value FROM spelling)) AS is_known
    FROM candidate
    WHERE event IS NOT NULL
  )
  SELECT given, 'event', value, event, its_consumer, key, stored, is_known OR stored IS NOT NULL OR key <> CAST(event AS text) IS TRUE
  FROM event
  LEFT JOIN inbox_messages_of(its_consumer, key_parts,
                              ARRAY(SELECT event FROM event WHERE is_known OR key_parts <> 'attributes.outbox_id' OR event = twinbox_uuid(value))) USING (event)
$$;

COMMENT ON FUNCTION twinbox_read_as_event(text, text, text, text, text[]) IS 'A step of twinbox_readings.';

CREATE FUNCTION twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean, is_ambiguous boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
-- PostgreSQL cannot know how long the list is, and the statistics may be from a time when the tables were empty.
SET enable_nestloop TO off
SET enable_seqscan TO off
SET jit TO off
AS $$
  WITH reading AS (
    SELECT * FROM twinbox_read_as_message(topic, its_consumer, key_parts, ids, read_payloads)
    UNION ALL
    SELECT * FROM twinbox_read_as_event(topic, source, its_consumer, key_parts, ids)
  ),
  known AS (
    SELECT * FROM reading WHERE is_known
  ),
  ambiguous AS (
    SELECT DISTINCT given
    FROM known AS a
    JOIN known AS b USING (given)
    WHERE CASE
            WHEN a.kind = 'event' AND b.kind = 'event' THEN a.event <> b.event
            WHEN (a.kind, a.value) = (b.kind, b.value) THEN false
            ELSE ((a.consumer = b.consumer OR its_consumer = '') AND (a.event = b.event OR a.key = b.key OR a.stored = b.stored)) IS NOT TRUE
          END
  ),
  -- An id that names nothing is taken by its prefix or, without one, by its form.
  unknown AS (
    SELECT DISTINCT ON (given) *
    FROM reading AS r
    WHERE NOT EXISTS (SELECT FROM known WHERE given = r.given)
    ORDER BY given, value = given,
             CASE WHEN kind = 'stored' THEN 1 WHEN event = twinbox_uuid(value) AND key IS NOT NULL AND kind = 'event' THEN 2 WHEN kind = 'key' THEN 3 END,
             event = twinbox_uuid(value) IS NOT TRUE
  )
  SELECT known.*, ambiguous.given IS NOT NULL FROM known LEFT JOIN ambiguous USING (given)
  UNION ALL
  SELECT given, kind, value, CASE WHEN kind = 'event' OR value = given THEN twinbox_uuid(value) ELSE event END, consumer,
         CASE WHEN kind = 'key' OR event = twinbox_uuid(value) THEN key END, stored, false, false
  FROM unknown
$$;

COMMENT ON FUNCTION twinbox_readings(text, text, text, text, text[], boolean) IS
  'What each id names: a stored message (stored:N), a message key (key:K) or an event (event:K, or its id). It is ambiguous if these are not the same. A reading can have several rows. If its_consumer is NULL, only events count. read_payloads also finds the events of message keys, by a scan of the topic.';

CREATE FUNCTION twinbox_resolve(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
#variable_conflict use_column
DECLARE
  ambiguous text[];
BEGIN
  FOR given, kind, value, event, consumer, key, stored, is_known, ambiguous IN
    WITH reading AS (
      SELECT * FROM twinbox_readings(topic, source, its_consumer, key_parts, ids, read_payloads)
    )
    SELECT given, kind, value, event, consumer, key, stored, is_known,
           ARRAY(SELECT given FROM reading WHERE is_ambiguous GROUP BY given ORDER BY length(given), given)
    FROM reading
  LOOP
    IF ambiguous <> '{}' THEN
      RAISE EXCEPTION 'The id % is ambiguous%, so nothing was done', ambiguous[1],
        CASE WHEN cardinality(ambiguous) > 1 THEN format(' (and %s more)', cardinality(ambiguous) - 1) ELSE '' END
        USING ERRCODE = 'invalid_parameter_value', HINT = twinbox_choices(topic, source, its_consumer, key_parts, ambiguous[1], read_payloads);
    END IF;
    RETURN NEXT;
  END LOOP;
END
$$;

COMMENT ON FUNCTION twinbox_resolve(text, text, text, text, text[], boolean) IS 'As twinbox_readings, but fails if an id is ambiguous.';

CREATE FUNCTION twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  WITH choice AS (
    SELECT kind, value, min(consumer) AS consumer, min(key) AS key, min(CAST(event AS text)) AS event, count(*) OVER (PARTITION BY kind) AS of_kind
    FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY[id], read_payloads)
    GROUP BY kind, value, CASE kind WHEN 'event' THEN event END
  )
  SELECT 'Write ' || string_agg(
    CASE
      WHEN kind = 'event' AND (of_kind > 1 OR value <> id) THEN event
      -- With its prefix in lower case, it is another message's key.
      WHEN value <> id THEN upper(kind) || ':' || value
      ELSE kind || ':' || value
    END || ' for ' || CASE
      WHEN kind = 'event' THEN format('the event with the event key %s (%s)', value, concat_ws(', source ', event, (outbox_origin(CAST(event AS uuid))).source))
      WHEN kind = 'key' THEN concat('the message with the key ', value, ' (event ' || event || ')')
      WHEN NOT EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.id = CAST(value AS bigint)) THEN 'a stored message that is gone'
      ELSE format('the stored message of %s (%s)', consumer, concat_ws(', event ', coalesce('key ' || key, 'no key'), nullif(event, key)))
    END, ', or ' ORDER BY kind DESC, value, event) || '.'
  FROM choice
$$;

COMMENT ON FUNCTION twinbox_choices(text, text, text, text, text, boolean) IS 'A step of twinbox_resolve. How to write each reading of an ambiguous id.';

-- What the commands call --------------------------------------------------------------------------------------------------

CREATE OR REPLACE FUNCTION outbox_find(topic text, source text, ids text)
RETURNS TABLE (id uuid, name text)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  WITH named AS (
    SELECT given, event FROM twinbox_resolve(topic, source, NULL, 'attributes.outbox_id', ARRAY(SELECT twinbox_split(ids)))
    UNION
    SELECT given, CAST(f.id AS uuid)
    FROM twinbox_split(ids) AS given
    JOIN twinbox_failure AS f ON f.group_id = given
    WHERE strpos(ids, 'group-') > 0 AND part = 'outbox' AND topic IN (f.name, '')
  )
  SELECT DISTINCT event, coalesce(CAST(event AS text), given)
  FROM (SELECT *, count(event) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE event IS NOT NULL OR found = 0
$$;

CREATE FUNCTION inbox_find(topic text, source text, its_consumer text, key_parts text, ids text)
RETURNS TABLE (id bigint, name text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  WITH named AS (
    SELECT given, stored FROM twinbox_resolve(topic, source, its_consumer, key_parts, ARRAY(SELECT twinbox_split(ids)))
    UNION
    SELECT given, f.place
    FROM twinbox_split(ids) AS given
    JOIN twinbox_failure AS f ON f.group_id = given
    WHERE strpos(ids, 'group-') > 0 AND part = 'inbox' AND its_consumer IN (f.name, '')
  )
  SELECT DISTINCT stored, coalesce(CAST(stored AS text), given)
  FROM (SELECT *, count(stored) OVER (PARTITION BY given) AS found FROM named) AS each
  WHERE stored IS NOT NULL OR found = 0
$$;

COMMENT ON FUNCTION inbox_find(text, text, text, text, text) IS
  'A consumer''s stored messages for a list of ids and groups of failures. The id of a stored message may be of any consumer. name is the id or, if there is none, what was given.';

CREATE OR REPLACE FUNCTION inbox_find(topic text, source text, its_consumer text, ids text)
RETURNS TABLE (id bigint, name text)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT * FROM inbox_find(topic, source, its_consumer, inbox_key_parts(its_consumer), ids)
$$;

COMMENT ON FUNCTION inbox_find(text, text, text, text) IS 'The same with the consumer''s recorded key, as 0.5.0 calls it.';

CREATE FUNCTION inbox_spell(topic text, source text, its_consumer text, key_parts text, names text[])
RETURNS text[]
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT array_agg(CASE WHEN name IN (SELECT given FROM twinbox_readings(topic, source, its_consumer, key_parts, names) WHERE is_ambiguous AND kind = 'stored')
                        THEN 'stored:' || name ELSE name END ORDER BY n)
  FROM unnest(names) WITH ORDINALITY AS given (name, n)
$$;

COMMENT ON FUNCTION inbox_spell(text, text, text, text, text[]) IS 'Adds the prefix to those ids of stored messages that would be ambiguous without it.';
