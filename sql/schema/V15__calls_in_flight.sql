-- A call is in flight until its own attempt ends, and its message can be neither discarded nor erased until then.
-- The call's row is the lock that decides who comes first, the call or the operator.

ALTER TABLE transactional_inbox_call ADD running timestamptz[] NOT NULL DEFAULT '{}';

COMMENT ON COLUMN transactional_inbox_call.running IS
  'When each attempt began that has not ended. That of a process that has died counts for 10 minutes.';
COMMENT ON COLUMN transactional_inbox_call.last_called_at IS 'When the latest attempt of a pod of 0.4.0 began.';

CREATE FUNCTION call_is_in_flight(running timestamptz[], last_called_at timestamptz, last_failed_at timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
RETURN (now() - interval '10 minutes' < ANY (running) OR last_called_at > greatest(last_failed_at, now() - interval '10 minutes')) IS TRUE;

COMMENT ON FUNCTION call_is_in_flight(timestamptz[], timestamptz, timestamptz) IS 'Whether a process may be making a call right now.';

CREATE OR REPLACE VIEW inbox_message AS
SELECT l.id,
       l.consumer,
       l.idempotency_key AS key,
       CASE
         WHEN l.discarded_at IS NOT NULL THEN 'discarded'
         WHEN EXISTS (
           SELECT
           FROM transactional_inbox AS i
           WHERE i.consumer = l.consumer
             AND i.idempotency_key = l.idempotency_key) THEN 'applied'
         WHEN l.due_at IS NULL THEN 'held back'
         WHEN l.due_at = 'infinity' THEN 'dead'
         WHEN l.failures > 0 THEN 'retrying'
         ELSE 'due'
       END AS state,
       CASE
         -- 0.3.0 keeps a response among the attributes.
         WHEN c.answer IS NOT NULL OR strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') > 0 THEN 'carried out'
         WHEN call_is_in_flight(c.running, c.last_called_at, l.last_dead_at) THEN 'in flight'
         WHEN c.open_calls > 0 THEN 'unknown'
         WHEN c.open_calls = 0 THEN 'not carried out'
       END AS call_state,
       l.replay,
       nullif(l.due_at, 'infinity') AS next_attempt_at,
       l.attempts,
       l.reason AS last_error,
       l.last_dead_at AS last_failed_at,
       l.discarded_at,
       l.ordering_key,
       l.message_id,
       l.published_at
FROM transactional_inbox_dead_letter AS l
LEFT JOIN transactional_inbox_call AS c ON c.consumer = l.consumer AND c.idempotency_key = l.idempotency_key;

CREATE FUNCTION call_begin(
  its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval)
RETURNS TABLE (call_key text, response text, first_made timestamptz, forgotten boolean, route_changed boolean, maybe_busy boolean, began timestamptz)
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- Whoever holds the call's row is applying or repairing the message. Waiting for that would hold a connection.
SET lock_timeout TO '500ms'
AS $$
DECLARE
  known transactional_inbox_call;
  first boolean;
BEGIN
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
     OR NOT stored AND EXISTS (
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key AND due_at < 'infinity'
       UNION ALL
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND ordering_key = waits_for AND discarded_at IS NULL) THEN
    RETURN;
  END IF;
  began := clock_timestamp();
  -- Locks the row if it exists.
  INSERT INTO transactional_inbox_call (consumer, idempotency_key, route_version, running)
  VALUES (its_consumer, its_key, its_route, ARRAY[began])
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO UPDATE SET answer = NULL WHERE false;
  first := FOUND;
  -- Whoever had the lock may have applied or discarded the message.
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key) THEN
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND first;
    RETURN;
  END IF;
  IF first THEN
    RETURN QUERY SELECT its_key, CAST(NULL AS text), now(), false, false, false, began;
    RETURN;
  END IF;
  UPDATE transactional_inbox_call
  SET called_at = CASE WHEN open_calls = 0 THEN now() ELSE called_at END,
      route_version = CASE
                        WHEN open_calls = 0 THEN its_route
                        -- 0.3.0 recorded none. It sent other keys if they had several suffixes, or were not Latin-1.
                        WHEN route_version IS NULL AND one_suffix AND its_key ~ '^(?! )[ -~\u00A0-\u00FF]*(?<! )$' THEN its_route
                        ELSE coalesce(route_version, '0.3.0')
                      END,
      open_calls = open_calls + 1,
      running = ARRAY(SELECT at FROM unnest(running) AS at WHERE call_is_in_flight(ARRAY[at], NULL, NULL)) || began
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
  RETURNING * INTO known;
  RETURN QUERY
    SELECT its_key || CASE WHEN known.key_number > 1 THEN '/' || known.key_number ELSE '' END,
           known.answer,
           known.called_at,
           known.called_at < now() - repeat_call,
           known.route_version <> its_route,
           -- No service is busy with a request for an hour.
           known.open_calls > 1 AND known.called_at > now() - interval '1 hour',
           began;
END
$$;

COMMENT ON FUNCTION call_begin(text, text, text, boolean, text, boolean, interval) IS
  'Records that an attempt to make a message''s call begins, and returns what is known of earlier ones. No row if there is nothing to call: the message has taken effect or is discarded, is a fresh duplicate of one that is tried again, or has to wait for an earlier one of its ordering key.';

CREATE FUNCTION call_prevent(its_consumer text, its_key text)
RETURNS boolean
LANGUAGE plpgsql
AS $$
BEGIN
  -- Locks the row if it exists. One that is inserted and deleted again makes call_begin wait just the same.
  INSERT INTO transactional_inbox_call (consumer, idempotency_key)
  VALUES (its_consumer, its_key)
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO UPDATE SET answer = NULL WHERE false;
  IF FOUND THEN
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key;
  END IF;
  RETURN NOT EXISTS (
    SELECT
    FROM transactional_inbox_call AS c
    LEFT JOIN transactional_inbox_dead_letter AS l ON l.consumer = its_consumer AND l.dead_letter_key = 'key:' || its_key
    WHERE c.consumer = its_consumer
      AND c.idempotency_key = its_key
      AND c.answer IS NULL
      AND call_is_in_flight(c.running, c.last_called_at, l.last_dead_at));
END
$$;

COMMENT ON FUNCTION call_prevent(text, text) IS
  'A step of inbox_discard and twinbox_erase. Keeps a message''s call from beginning until the transaction ends. Returns false if it is in flight already.';

-- As in V6, but for calls in flight. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION inbox_discard(ids bigint[], reason text)
RETURNS bigint
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  WITH wanted AS MATERIALIZED (
    SELECT consumer, idempotency_key
    FROM transactional_inbox_dead_letter
    WHERE id = ANY (ids)
      AND idempotency_key IS NOT NULL
      AND discarded_at IS NULL
  ),
  -- The key keeps the message from taking effect if it is delivered again. Waits for a delivery that is being handled.
  taken AS (
    INSERT INTO transactional_inbox (consumer, idempotency_key)
    SELECT consumer, idempotency_key
    FROM wanted
    WHERE call_prevent(consumer, idempotency_key)
    ON CONFLICT DO NOTHING
    RETURNING consumer, idempotency_key
  ),
  discarded AS (
    UPDATE transactional_inbox_dead_letter
    SET discarded_at = now(),
        replay = false
    WHERE id = ANY (ids)
      AND discarded_at IS NULL
      AND (idempotency_key IS NULL OR (consumer, idempotency_key) IN (SELECT consumer, idempotency_key FROM taken))
    RETURNING id
  )
  SELECT twinbox_audit_add('inbox_discard', reason, array_agg(CAST(id AS text)))
  FROM discarded
$$;

COMMENT ON FUNCTION inbox_discard(bigint[], text) IS
  'Discards dead letters and other stored messages. They never take effect, and no longer hold back later ones of their ordering key. Skips those whose call is in flight.';

-- As in V10, but for calls in flight.
CREATE OR REPLACE FUNCTION twinbox_erase(its_topic text, its_consumer text, ids text[], reason text)
RETURNS TABLE (id text, result text)
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
-- The statistics may be from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
#variable_conflict use_column
DECLARE
  uuid_form CONSTANT text := '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$';
  -- Those that may have the content of a message.
  consumers CONSTANT text[] := ARRAY(
    SELECT consumer FROM transactional_inbox_dead_letter
    UNION SELECT consumer FROM transactional_inbox_call
    UNION SELECT consumer FROM transactional_inbox_failure);
  given  text;
  key    text;
  stored bigint;
  event  uuid;
  owner  text;
  known  boolean;
  others text[];
  erased text[];
BEGIN
  FOREACH given IN ARRAY ids LOOP
    id := given;
    known := inbox_knows(its_consumer, given);
    key := CASE WHEN NOT known AND given ~* uuid_form THEN lower(given) ELSE given END;
    IF NOT known AND given ~ '^[0-9]{1,18}$' THEN
      SELECT id, idempotency_key INTO stored, key
      FROM transactional_inbox_dead_letter
      WHERE id = CAST(given AS bigint)
        AND consumer = its_consumer;
      IF NOT FOUND THEN
        result := format('skipped: no stored message of the consumer %L', its_consumer);
        RETURN NEXT;
        CONTINUE;
      END IF;
    END IF;
    event := CASE WHEN key ~ uuid_form THEN CAST(key AS uuid) END;
    -- A rejected row has an id of its own, and stands for the event that it becomes when it is corrected.
    event := coalesce((SELECT outbox_event_id(topic_name, source, event_key) FROM produce_reject WHERE id = event AND btrim(event_key) <> ''), event);
    key := coalesce(CAST(event AS text), key);
    owner := coalesce(
      (SELECT topic_name FROM pubsub_outbox WHERE id = event),
      (SELECT topic_name FROM pubsub_outbox_done WHERE id = event),
      (SELECT min(topic_name) FROM produce_reject WHERE event IN (id, outbox_event_id(topic_name, source, event_key))));
    -- An event's id means the same for every consumer. Other keys do not.
    others := ARRAY(SELECT other FROM unnest(consumers) AS other WHERE event IS NOT NULL AND inbox_knows(other, key));
    known := inbox_knows(its_consumer, key);
    IF key IS NULL THEN
      UPDATE transactional_inbox_dead_letter SET discarded_at = coalesce(discarded_at, now()), replay = false WHERE id = stored;
      PERFORM inbox_remove_content(ARRAY[stored]);
      result := 'erased';
    ELSIF its_topic NOT IN (owner, '') THEN
      result := 'skipped: belongs to the topic ' || owner;
    ELSIF owner IS NULL AND NOT known AND others <> '{}' THEN
      result := 'skipped: belongs to the consumer ' || others[1];
    ELSIF EXISTS (SELECT FROM unnest(others || its_consumer) AS name WHERE NOT call_prevent(name, key)) THEN
      result := 'skipped: its call is in flight. Try again when it has ended';
    ELSE
      PERFORM outbox_erase_event(event);
      PERFORM inbox_erase_message(name, key) FROM (SELECT DISTINCT unnest(others || its_consumer)) AS each (name) WHERE name <> '';
      result := CASE
                  WHEN known OR owner IS NOT NULL THEN 'erased'
                  WHEN its_consumer = '' THEN 'skipped: not found'
                  ELSE 'not found; it will have no effect if it arrives'
                END;
    END IF;
    IF result NOT LIKE 'skipped%' THEN
      erased := erased || coalesce(key, given);
    END IF;
    RETURN NEXT;
  END LOOP;
  PERFORM twinbox_audit_add('erase', reason, erased);
END
$$;
