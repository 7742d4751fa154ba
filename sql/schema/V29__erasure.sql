-- Erasure follows a message key to its events, and an event to the copies that consumers have under their own keys.
-- R__roles.sql sets the final search paths.

CREATE FUNCTION twinbox_erase_plan(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[])
RETURNS TABLE (given text, name text, events uuid[], copies jsonb)
LANGUAGE sql
STABLE
-- PostgreSQL cannot know how long the list is.
SET enable_nestloop TO off
AS $$
  WITH named AS MATERIALIZED (
    SELECT given, kind, key, stored,
           -- A rejected row has an id of its own, and stands for the event that it becomes when it is corrected.
           coalesce((SELECT outbox_event_id(topic_name, source, event_key) FROM produce_reject WHERE id = event AND btrim(event_key) <> ''), event) AS event,
           CASE WHEN kind = 'event' AND is_known AND twinbox_uuid(value) IS NULL THEN CAST(event AS text) ELSE given END AS name
    FROM twinbox_resolve(its_topic, its_source, its_consumer, own_key_parts, ids, true)
    WHERE kind <> 'stored' OR (SELECT consumer FROM transactional_inbox_dead_letter WHERE id = stored) = its_consumer
  ),
  -- An event's id means the same for every consumer. Other keys do so only within the topic.
  consumer AS MATERIALIZED (
    SELECT name, coalesce(CASE WHEN name = its_consumer THEN own_key_parts WHEN its_topic <> '' THEN c.key_parts END, 'attributes.outbox_id') AS key_parts
    FROM (SELECT consumer FROM transactional_inbox_dead_letter
          UNION SELECT consumer FROM transactional_inbox_call
          UNION SELECT consumer FROM transactional_inbox_failure
          UNION SELECT its_consumer) AS has_content (name)
    FULL JOIN twinbox_consumers(its_topic, its_consumer, own_key_parts) AS c (name, key_parts) USING (name)
  ),
  message AS MATERIALIZED (
    SELECT name AS consumer, m.* FROM consumer, inbox_messages_of(name, key_parts, ARRAY(SELECT event FROM named)) AS m
  ),
  copy AS (
    SELECT given, name, event, its_consumer AS consumer, key, stored FROM named WHERE kind <> 'event' OR event IS NULL
    UNION
    SELECT given, name, event, m.consumer, m.key, m.stored FROM named JOIN message AS m USING (event)
  )
  SELECT given, coalesce(min(name) FILTER (WHERE name = given), min(name)), array_remove(array_agg(DISTINCT event), NULL), jsonb_agg(copy)
  FROM copy
  GROUP BY given
$$;

COMMENT ON FUNCTION twinbox_erase_plan(text, text, text, text, text[]) IS
  'A step of twinbox_erase. The events that each id names, and their keys and stored messages for each consumer.';

CREATE FUNCTION twinbox_erase_one(its_topic text, its_consumer text, key_parts text, events uuid[], copies jsonb, OUT result text, OUT erased text[])
LANGUAGE plpgsql
AS $$
DECLARE
  owners   text[] := ARRAY(
    SELECT coalesce((outbox_origin(event)).topic_name,
                    (SELECT min(topic_name) FROM produce_reject WHERE event IN (id, outbox_event_id(topic_name, source, event_key))))
    FROM unnest(events) AS event);
  owner    text := (SELECT min(name) FROM unnest(owners) AS name);
  stranger text := (SELECT min(name) FROM unnest(owners) AS name WHERE its_topic NOT IN (name, ''));
  names    text[];
  keys     text[];
  keyless  bigint[];
  received boolean;
  own_keys text[];
  other    text;
BEGIN
  SELECT array_agg(consumer ORDER BY consumer, key) FILTER (WHERE key IS NOT NULL),
         array_agg(key ORDER BY consumer, key) FILTER (WHERE key IS NOT NULL),
         array_agg(stored) FILTER (WHERE key IS NULL AND stored IS NOT NULL),
         -- Erasing a key that has not arrived leaves a row without a message id.
         bool_or(consumer = its_consumer AND coalesce((SELECT message_id <> '' FROM transactional_inbox_dead_letter WHERE id = stored), inbox_knows(consumer, key))),
         array_agg(key) FILTER (WHERE consumer = its_consumer AND key IS NOT NULL),
         min(consumer) FILTER (WHERE consumer <> its_consumer AND (key IS NOT NULL OR stored IS NOT NULL))
  INTO names, keys, keyless, received, own_keys, other
  FROM (SELECT DISTINCT * FROM jsonb_to_recordset(copies) AS c (consumer text, key text, stored bigint)) AS c
  WHERE consumer <> '' AND (consumer = its_consumer OR stored IS NOT NULL OR inbox_knows(consumer, key));

  IF stranger IS NOT NULL THEN
    result := 'skipped: belongs to the topic ' || stranger;
  ELSIF owner IS NULL AND received IS NOT TRUE AND other IS NOT NULL THEN
    result := 'skipped: belongs to the consumer ' || other;
  ELSIF owner IS NULL AND keys IS NULL AND keyless IS NULL THEN
    result := 'skipped: not found';
  ELSIF EXISTS (SELECT FROM unnest(names, keys) AS c (name, key) WHERE NOT call_prevent(name, key)) THEN
    result := 'skipped: its call is in flight. Try again when it has ended';
  ELSE
    PERFORM outbox_erase_event(event) FROM unnest(events) AS event;
    PERFORM inbox_erase_message(name, key) FROM unnest(names, keys) AS c (name, key);
    UPDATE transactional_inbox_dead_letter SET discarded_at = coalesce(discarded_at, now()), replay = false WHERE id = ANY (keyless);
    PERFORM inbox_remove_content(keyless);
    INSERT INTO twinbox_erased
    SELECT * FROM jsonb_to_recordset(copies) AS c (event uuid, consumer text, key text) WHERE key <> CAST(event AS text)
    ON CONFLICT DO NOTHING;
    -- inbox-history leaves out the events whose ids are in the audit trail.
    erased := CAST(events AS text[])
              || ARRAY(SELECT unnest(coalesce(own_keys, CAST(keyless AS text[]))) EXCEPT SELECT unnest(CAST(events AS text[])));
    result := twinbox_erase_result(its_consumer, key_parts, events, owner IS NOT NULL, received, own_keys);
  END IF;
END
$$;

COMMENT ON FUNCTION twinbox_erase_one(text, text, text, uuid[], jsonb) IS 'A step of twinbox_erase.';

CREATE FUNCTION twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[])
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT CASE
    WHEN in_outbox AND its_consumer <> '' AND keys IS NULL AND EXISTS (SELECT FROM pubsub_outbox_done WHERE id = ANY (events) AND message_id IS NOT NULL)
      THEN 'erased, but not blocked, because its message key is unknown. If it may still arrive, erase key:KEY too'
    WHEN in_outbox THEN 'erased'
    WHEN received AND events <> '{}'
      THEN format('erased here, but its outbox is in another database. Run erase --ids=%s there', array_to_string(events, ','))
    WHEN received AND key_parts <> 'attributes.outbox_id'
      THEN 'erased here, but no event in this outbox has its key. If an outbox in another database or BigQuery has the event, erase it by its id or event key'
    WHEN received THEN 'erased'
    WHEN key_parts <> 'attributes.outbox_id'
      THEN 'not found; it will have no effect if this is its message key. If the outbox is in another database, erase the event there'
    WHEN events <> '{}' THEN 'not found; it will have no effect if it arrives'
    ELSE 'not found; it will have no effect if this is its message key'
  END
$$;

COMMENT ON FUNCTION twinbox_erase_result(text, text, uuid[], boolean, boolean, text[]) IS 'A step of twinbox_erase. Says what is gone, and what may be left.';

CREATE FUNCTION twinbox_erase(its_topic text, its_source text, its_consumer text, key_parts text, ids text[], reason text)
RETURNS TABLE (id text, result text)
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- The statistics may be from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
DECLARE
  plan    record;
  erased  text[];
  audited text[];
BEGIN
  FOR plan IN
    SELECT coalesce(name, wanted) AS name, events, copies
    FROM unnest(ids) WITH ORDINALITY AS list (wanted, n)
    FULL JOIN twinbox_erase_plan(its_topic, its_source, its_consumer, key_parts, ids) ON given = wanted
    ORDER BY n
  LOOP
    id := plan.name;
    IF plan.copies IS NULL THEN
      result := format('skipped: no stored message of the consumer %L', its_consumer);
    ELSE
      SELECT * INTO result, erased FROM twinbox_erase_one(its_topic, its_consumer, key_parts, plan.events, plan.copies);
      audited := audited || erased;
    END IF;
    RETURN NEXT;
  END LOOP;
  PERFORM twinbox_audit_add('erase', reason, audited);
END
$$;

COMMENT ON FUNCTION twinbox_erase(text, text, text, text, text[], text) IS
  'Removes the payload, attributes, ordering key, response and error text of events or stored messages from every table. Their ids stay, so those that have not taken effect never do.';

CREATE OR REPLACE FUNCTION twinbox_erase(its_topic text, its_consumer text, ids text[], reason text)
RETURNS TABLE (id text, result text)
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  -- 0.5.0 adds the message key of each event that it was given.
  WITH added AS (
    SELECT key
    FROM inbox_messages_of(its_consumer, inbox_key_parts(its_consumer), ARRAY(SELECT twinbox_uuid(unnest(ids))))
    WHERE key ~ '^[0-9]+$'
  )
  SELECT *
  FROM twinbox_erase(its_topic, '', its_consumer, inbox_key_parts(its_consumer),
                     ARRAY(SELECT CASE WHEN given IN (TABLE added) THEN 'key:' || given ELSE given END FROM unnest(ids) AS given), reason)
$$;

COMMENT ON FUNCTION twinbox_erase(text, text, text[], text) IS 'The same with the consumer''s recorded key, as 0.5.0 calls it.';
