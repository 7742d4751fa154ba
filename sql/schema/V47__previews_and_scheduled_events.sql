-- Scheduled events, previews, the limit of a run, and the retention of a subscription.

CREATE TABLE pubsub_outbox_scheduled (
  seq          bigint GENERATED ALWAYS AS IDENTITY,
  id           uuid NOT NULL,
  topic_name   text COLLATE "C" NOT NULL,
  source       text NOT NULL,
  event_key    text NOT NULL,
  payload      bytea NOT NULL,
  attributes   jsonb NOT NULL,
  ordering_key text,
  due_at       timestamptz NOT NULL,
  scheduled_at timestamptz NOT NULL DEFAULT now(),
  CONSTRAINT pubsub_outbox_scheduled_pkey PRIMARY KEY (id),
  CONSTRAINT pubsub_outbox_scheduled_source_not_blank CHECK (btrim(source) <> '')
) WITH (autovacuum_vacuum_scale_factor = 0.02);
COMMENT ON TABLE pubsub_outbox_scheduled IS 'The events of outbox_schedule. dispatch moves each into the outbox when it is due.';
CREATE INDEX pubsub_outbox_scheduled_by_time ON pubsub_outbox_scheduled (topic_name, due_at, seq);
CREATE INDEX pubsub_outbox_scheduled_by_key ON pubsub_outbox_scheduled (ordering_key, due_at, seq) WHERE ordering_key IS NOT NULL;

CREATE OR REPLACE VIEW pubsub_outbox_status AS
SELECT id,
       coalesce(event.topic_name, done.topic_name) AS topic_name,
       coalesce(event.source, done.source) AS source,
       event.ordering_key,
       event.created_at,
       CASE
         WHEN queue.due_at = 'infinity' THEN 'dead'
         WHEN queue.due_at > now() THEN 'waiting'
         WHEN queue.due_at <= now() THEN 'due'
         WHEN done.message_id IS NOT NULL THEN 'published'
         WHEN done.discard_reason IS NOT NULL THEN 'discarded'
       END AS state,
       queue.due_at,
       coalesce(queue.attempts, 0) AS attempts,
       queue.last_error,
       done.done_at,
       done.message_id,
       done.discard_reason,
       -- The columns below have their names from the first version. Claims are locks now, which no view can show.
       CAST(NULL AS text) AS lock_id,
       CAST(NULL AS timestamptz) AS locked_at,
       queue.due_at AS next_retry_at,
       CASE WHEN done.message_id IS NOT NULL THEN done.done_at END AS completed_at,
       -- When an event died is not recorded.
       CASE WHEN queue.due_at = 'infinity' THEN event.created_at END AS dead_at,
       CASE WHEN done.discard_reason IS NOT NULL THEN done.done_at END AS discarded_at,
       CAST(NULL AS text) AS discarded_by
FROM pubsub_outbox AS event
FULL JOIN pubsub_outbox_done AS done USING (id)
LEFT JOIN pubsub_outbox_queue AS queue USING (seq)
UNION ALL
SELECT id, topic_name, source, ordering_key, NULL, 'scheduled', due_at, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL
FROM pubsub_outbox_scheduled AS s
WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = s.id) AND NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = s.id);
COMMENT ON VIEW pubsub_outbox_status IS 'Every event with its state: scheduled, due, waiting for its next attempt, dead, published or discarded.';

CREATE TABLE produce_preview (
  id               uuid NOT NULL,
  topic_name       text COLLATE "C" NOT NULL,
  source           text COLLATE "C" NOT NULL,
  started_at       timestamptz NOT NULL DEFAULT now(),
  max_bytes_billed bigint NOT NULL,
  bytes_billed     bigint,
  CONSTRAINT produce_preview_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE produce_preview IS 'What each query of the command preview has cost.';

CREATE TABLE produce_allowance (
  topic_name text COLLATE "C" NOT NULL,
  source     text COLLATE "C" NOT NULL,
  events     bigint NOT NULL,
  CONSTRAINT produce_allowance_pkey PRIMARY KEY (topic_name, source)
);
COMMENT ON TABLE produce_allowance IS 'How many new events the next run may queue, despite twinbox.produce.max-events.';

ALTER TABLE transactional_inbox_consumer ADD COLUMN longest_retention interval NOT NULL DEFAULT '7 days';
COMMENT ON COLUMN transactional_inbox_consumer.longest_retention IS 'The longest twinbox.subscription.retention that it has had.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION inbox_doubt_until(its_consumer text)
RETURNS timestamptz
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN (SELECT max(doubt_until)
          FROM twinbox_restore
          WHERE NOT EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_consumer AND began_at > doubt_until + longest_retention));
END
$$;

CREATE OR REPLACE FUNCTION outbox_compare_payload(event_id uuid, topic text, its_source text, its_key text, its_payload bytea)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT event_id, topic, its_source, its_key, known.hash, substr(sha256(its_payload), 1, 16)
  FROM (SELECT payload_hash AS hash FROM pubsub_outbox WHERE id = event_id
        UNION ALL
        SELECT payload_hash FROM pubsub_outbox_done WHERE id = event_id
        UNION ALL
        SELECT substr(sha256(payload), 1, 16) FROM pubsub_outbox_scheduled WHERE id = event_id
        LIMIT 1) AS known
  WHERE known.hash <> substr(sha256(its_payload), 1, 16)
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % is known with another payload. The new one is not sent.', event_id
      USING HINT = 'To send a correction, use a new event_key. produce_changed lists this event.';
  END IF;
END
$$;

COMMENT ON FUNCTION outbox_compare_payload(uuid,text,text,text,bytea) IS
  'For an event that is known already. If its payload has changed, that is reported but not sent.';

CREATE OR REPLACE FUNCTION outbox_discard(ids uuid[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SET plan_cache_mode TO force_custom_plan
SECURITY DEFINER
AS $$
DECLARE
  discarded text[] := (SELECT array_agg(id) FROM outbox_drop_scheduled(ids, reason) AS id);
BEGIN
  WITH changed AS (
    -- Waits for a dispatcher that is publishing the event at the moment.
    DELETE FROM pubsub_outbox_queue AS q
    USING pubsub_outbox AS o
    WHERE o.id = ANY (ids)
      AND q.seq = o.seq
    RETURNING o.id, o.topic_name, o.source, o.payload_hash
  ),
  done AS (
    INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason)
    SELECT id, topic_name, source, payload_hash, outbox_discard.reason
    FROM changed
    -- A published event that was queued again stays published.
    ON CONFLICT DO NOTHING
  )
  SELECT discarded || array_agg(CAST(id AS text)) INTO discarded FROM changed;
  RETURN twinbox_audit_add('outbox_discard', reason, discarded);
END
$$;

COMMENT ON FUNCTION outbox_discard(uuid[],text) IS
  'Discards events that are dead, due, waiting or scheduled. They are never published, even if they are read or put again.';

CREATE OR REPLACE FUNCTION outbox_drop_scheduled(ids uuid[], reason text)
RETURNS SETOF text
LANGUAGE sql
AS $$
  WITH dropped AS (
    DELETE FROM pubsub_outbox_scheduled WHERE id IN (SELECT unnest(ids)) RETURNING *
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason)
  SELECT id, topic_name, source, substr(sha256(payload), 1, 16), coalesce(reason, '')
  FROM dropped
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = dropped.id)
  ON CONFLICT DO NOTHING
  RETURNING CAST(id AS text)
$$;

COMMENT ON FUNCTION outbox_drop_scheduled(uuid[],text) IS
  'The first step of discarding or erasing events. It waits for a dispatcher that is moving one of them into the outbox.';

CREATE OR REPLACE FUNCTION outbox_erase_event(event uuid)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  PERFORM outbox_drop_scheduled(ARRAY[event], 'erased');
  -- Waits for a dispatcher that is publishing the event.
  DELETE FROM pubsub_outbox_queue WHERE seq = (SELECT seq FROM pubsub_outbox WHERE id = event);
  WITH deleted AS (
    DELETE FROM pubsub_outbox WHERE id = event RETURNING topic_name, source, payload_hash
  ),
  -- The row stays. Otherwise the next run of produce would store it again.
  rejected AS (
    UPDATE produce_reject
    SET payload = NULL, attributes = NULL, ordering_key = NULL, reason = 'erased'
    WHERE event IN (id, outbox_event_id(topic_name, source, event_key))
    RETURNING topic_name, source, CAST('' AS bytea)
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason)
  SELECT event, *, 'erased'
  FROM (SELECT * FROM deleted UNION ALL SELECT * FROM rejected) AS erased
  ON CONFLICT DO NOTHING;
END
$$;

CREATE OR REPLACE FUNCTION outbox_events_of(topic text, its_consumer text, key_parts text, keys text[], read_payloads boolean)
RETURNS TABLE (key text, event uuid)
LANGUAGE sql
STABLE
AS $$
  SELECT key, event FROM twinbox_erased WHERE consumer = its_consumer AND key = ANY (keys)
  UNION
  SELECT key, id
  FROM (SELECT id, inbox_message_key(key_parts, payload, CAST(attributes || jsonb_build_object('outbox_id', id) AS json),
                                     CASE WHEN key_parts LIKE '%message-id%' THEN (SELECT message_id FROM pubsub_outbox_done WHERE id = o.id) END)
        FROM (SELECT id, topic_name, payload, attributes FROM pubsub_outbox
              UNION ALL SELECT id, topic_name, payload, attributes FROM pubsub_outbox_scheduled) AS o
        WHERE read_payloads AND key_parts <> 'attributes.outbox_id' AND keys <> '{}' AND topic_name = topic
        OFFSET 0) AS event (id, key)
  WHERE key IN (SELECT unnest(keys))
$$;

CREATE OR REPLACE FUNCTION outbox_move_due(topic text)
RETURNS boolean
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
SET lock_timeout TO '50ms'
-- The statistics may be from a time when the table was empty.
SET enable_seqscan TO off
SET enable_sort TO off
AS $$
DECLARE
  -- Each event takes a subtransaction, and more than 64 of those would slow other sessions down.
  room  int := 60;
  event pubsub_outbox_scheduled;
BEGIN
  -- outbox_schedule has checked them. If outbox_doubt makes one too large, it ends as a dead event.
  PERFORM set_config('twinbox.checked', 'on', true);
  FOR event IN SELECT * FROM pubsub_outbox_scheduled WHERE topic_name = topic AND due_at <= now() ORDER BY due_at, seq LOOP
    IF event.ordering_key IS NOT NULL THEN
      -- Unlike =, IS NOT DISTINCT FROM keeps the planner from walking through all keys of the topic.
      CONTINUE WHEN event.id IS DISTINCT FROM (SELECT id FROM pubsub_outbox_scheduled
                                               WHERE ordering_key = event.ordering_key AND topic_name IS NOT DISTINCT FROM topic
                                               ORDER BY due_at, seq LIMIT 1);
    END IF;
    BEGIN
      SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event.id FOR UPDATE SKIP LOCKED;
      CONTINUE WHEN NOT FOUND;
      -- The lock that outbox_put takes. The result is NULL for an event without an ordering key.
      CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashtextextended('outbox_put' || chr(31) || topic || chr(31) || event.ordering_key, 0));
      DELETE FROM pubsub_outbox_scheduled WHERE id = event.id;
      -- reconcile waits for an event from its created_at on, however late it is moved.
      INSERT INTO pubsub_outbox (id, topic_name, source, payload, attributes, ordering_key, created_at)
      SELECT event.id, topic, event.source, event.payload, doubt || event.attributes, event.ordering_key, greatest(event.due_at, event.scheduled_at)
      FROM outbox_scheduled_doubt(event.scheduled_at, event.due_at)
      WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event.id)
      ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
      IF NOT FOUND THEN
        PERFORM outbox_compare_payload(event.id, topic, event.source, event.event_key, event.payload);
      END IF;
      room := room - 1;
    EXCEPTION WHEN lock_not_available THEN
    END;
    EXIT WHEN room = 0;
  END LOOP;
  RETURN room = 0;
END
$$;

COMMENT ON FUNCTION outbox_move_due(text) IS
  'Moves a batch of a topic''s scheduled events that are due into the outbox, and returns whether there may be more. It passes over an event that another transaction holds up, and over the later ones of its ordering key.';

CREATE OR REPLACE FUNCTION outbox_origin(event uuid, OUT topic_name text, OUT source text)
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT topic_name, source FROM pubsub_outbox WHERE id = event
  UNION ALL
  SELECT topic_name, source FROM pubsub_outbox_done WHERE id = event
  UNION ALL
  SELECT topic_name, source FROM pubsub_outbox_scheduled WHERE id = event
  LIMIT 1
$$;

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
  END IF;
  IF ordering_key IS NOT NULL THEN
    -- Events of a key are published in the order of seq. Writers of the same key wait for one another, so that this is also
    -- the order in which they commit.
    PERFORM pg_advisory_xact_lock(hashtextextended(concat_ws(chr(31), 'outbox_put', topic, ordering_key), 0));
  END IF;
  IF current_setting('session_replication_role') = 'replica' THEN
    PERFORM set_config('twinbox.emitting', 'on', true);
  END IF;
  INSERT INTO pubsub_outbox (id, topic_name, source, payload, attributes, ordering_key)
  SELECT event_id, topic, source, payload, coalesce(attributes, '{}'), ordering_key
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF FOUND THEN
    RETURN event_id;
  END IF;

  PERFORM outbox_compare_payload(event_id, topic, source, event_key, payload);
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
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
    ELSE 'Pub/Sub would reject this event: ' || outbox_refusal(topic, payload, outbox_attributes(attributes), ordering_key)
  END;
BEGIN
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION '%', refusal USING ERRCODE = 'check_violation';
  END IF;
  -- Reading pubsub_outbox would make serializable transactions fail each other, so outbox_move_due looks there.
  INSERT INTO pubsub_outbox_scheduled (id, topic_name, source, event_key, payload, attributes, ordering_key, due_at)
  SELECT event_id, topic, source, event_key, payload, outbox_attributes(attributes) || doubt, ordering_key, due_at
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_scheduled_pkey DO NOTHING;
  IF NOT FOUND THEN
    PERFORM outbox_compare_payload(event_id, topic, source, event_key, payload);
  END IF;
  RETURN event_id;
END
$$;

COMMENT ON FUNCTION outbox_schedule(text,bytea,jsonb,text,text,text,timestamp with time zone) IS
  'Emits an event at due_at, if the caller''s transaction commits, and returns its id. Of several calls with the same event_key, the first counts.';

DO $$
DECLARE
  payload    text;
  attributes text;
BEGIN
  FOREACH payload IN ARRAY ARRAY['text', 'bytea', 'json', 'jsonb'] LOOP
    FOREACH attributes IN ARRAY ARRAY['jsonb', 'json', 'text'] LOOP
      CONTINUE WHEN attributes = 'jsonb' AND payload = 'bytea';
      EXECUTE format(
        'CREATE OR REPLACE FUNCTION outbox_schedule(
           topic text, payload %s, attributes %s, ordering_key text DEFAULT NULL, event_key text DEFAULT NULL,
           source text DEFAULT ''service'', due_at timestamptz DEFAULT NULL)
         RETURNS uuid
         LANGUAGE sql
         RETURN outbox_schedule(topic, %s, CAST(attributes AS jsonb), ordering_key, event_key, source, due_at)',
        payload,
        attributes || CASE attributes WHEN 'jsonb' THEN ' DEFAULT ''{}''' ELSE '' END,
        CASE payload WHEN 'bytea' THEN 'payload' ELSE 'convert_to(CAST(payload AS text), ''UTF8'')' END);
    END LOOP;
  END LOOP;
END
$$;

COMMENT ON FUNCTION outbox_schedule(text,bytea,json,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,bytea,text,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,json,json,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,json,jsonb,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,json,text,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,json,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,jsonb,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,jsonb,text,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,text,json,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,text,jsonb,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

COMMENT ON FUNCTION outbox_schedule(text,text,text,text,text,text,timestamp with time zone) IS
  'The other types that outbox_put takes. These forms call the one above with their caller''s rights.';

CREATE OR REPLACE FUNCTION outbox_scheduled_doubt(scheduled_at timestamptz, due_at timestamptz)
RETURNS TABLE (doubt jsonb)
LANGUAGE sql
STABLE
AS $$
  SELECT outbox_doubt(min(backup))
  FROM twinbox_restore
  WHERE scheduled_at <= doubt_until AND (scheduled_at > backup OR due_at <= doubt_until)
$$;

COMMENT ON FUNCTION outbox_scheduled_doubt(timestamp with time zone,timestamp with time zone) IS
  'The attribute outbox_doubt of a scheduled event that may have been emitted in the time that a restore has lost, or {}. That includes one that was scheduled again during the hold, because its first due_at may have been earlier.';

CREATE OR REPLACE FUNCTION produce_allow(its_topic text, its_source text, its_events bigint, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  IF '' IN (its_topic, its_source) THEN
    RAISE EXCEPTION 'No topic with a query is selected. Add --topic=NAME, or run this in the topic''s folder.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF its_events < 0 THEN
    RAISE EXCEPTION 'The number of events must not be negative.' USING ERRCODE = 'invalid_parameter_value';
  END IF;
  INSERT INTO produce_allowance VALUES (its_topic, its_source, its_events)
  ON CONFLICT ON CONSTRAINT produce_allowance_pkey DO UPDATE SET events = excluded.events;
  PERFORM twinbox_audit_add('produce_allow', reason, ARRAY[format('%s events of %s from %s', its_events, its_topic, its_source)]);
  RETURN its_events;
END
$$;

COMMENT ON FUNCTION produce_allow(text,text,bigint,text) IS
  'Lets the next run of a source queue this many new events, even if that exceeds twinbox.produce.max-events.';

CREATE OR REPLACE FUNCTION produce_known(event uuid)
RETURNS TABLE (known_hash bytea)
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce((SELECT payload_hash FROM pubsub_outbox WHERE id = event), (SELECT payload_hash FROM pubsub_outbox_done WHERE id = event))
$$;

COMMENT ON FUNCTION produce_known(uuid) IS
  'The hash of the payload with which an event was first queued. NULL for a new event.';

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

COMMENT ON FUNCTION produce_record_preview(uuid,text,text,bigint,bigint) IS
  'Records what a query of preview has cost, as far as that is known by now.';

CREATE OR REPLACE FUNCTION produce_since(beginning timestamptz, watermark timestamptz, lookback interval)
RETURNS timestamptz
LANGUAGE sql
IMMUTABLE
-- In UTC, where every day has 24 hours.
RETURN greatest(beginning, (watermark AT TIME ZONE 'UTC' - lookback) AT TIME ZONE 'UTC');

COMMENT ON FUNCTION produce_since(timestamp with time zone,timestamp with time zone,interval) IS
  'Where a run starts to read. The lookback finds rows that appeared late, but nothing before the beginning.';

CREATE OR REPLACE FUNCTION reconcile_unapplied(its_topic text, its_consumer text, key_parts text)
RETURNS TABLE (created_at timestamptz, stuck boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT o.created_at, bool_or(q.due_at = 'infinity' OR q.attempts >= 3) OVER (PARTITION BY coalesce('key:' || q.ordering_key, CAST(seq AS text)))
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = its_topic
  UNION ALL
  SELECT greatest(due_at, scheduled_at), false FROM pubsub_outbox_scheduled WHERE topic_name = its_topic AND due_at <= now()
  UNION ALL
  -- After 15 minutes, an event counts as lost.
  SELECT o.created_at, false
  FROM pubsub_outbox_done AS d
  JOIN pubsub_outbox AS o USING (id)
  CROSS JOIN LATERAL (
    SELECT CASE key_parts
             WHEN 'attributes.outbox_id' THEN CAST(id AS text)
             ELSE inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
           END AS key
    OFFSET 0) AS message
  WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at > now() - interval '15 minutes'
    AND message.key IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = message.key)
    AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || message.key)
  UNION ALL
  -- An event of another database may have waited there before it was published.
  SELECT coalesce(o.created_at, coalesce(l.published_at, l.last_dead_at) - interval '1 hour'),
         bool_or(l.due_at IS NOT NULL AND NOT l.replay AND (l.due_at = 'infinity' OR l.failures >= 3))
           OVER (PARTITION BY coalesce('key:' || l.ordering_key, CAST(l.id AS text)))
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN pubsub_outbox AS o ON o.id = inbox_event_id(l.attributes)
  WHERE l.consumer = its_consumer AND l.discarded_at IS NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = l.idempotency_key);
$$;

COMMENT ON FUNCTION reconcile_unapplied(text,text,text) IS
  'The events that a consumer has still to apply, as far as this database knows: due, queued, in Pub/Sub or stored. One is stuck if it, or another of its ordering key, is dead or has failed three times.';

CREATE OR REPLACE FUNCTION twinbox_begin_restore(its_backup timestamptz, stopped timestamptz)
RETURNS timestamptz
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  -- its_backup is the time of a heartbeat, so the backup may hold the work of a few more seconds.
  INSERT INTO twinbox_restore (backup, doubt_until, intact_until)
  VALUES (its_backup, coalesce(stopped, now()),
          (SELECT least(held_at, its_backup + interval '15 seconds', (SELECT min(called_at) FROM transactional_inbox_call WHERE open_calls > 0)) FROM twinbox_hold))
  ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  SET attributes = attributes || outbox_doubt(its_backup)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- A discarded event may have been republished.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  UPDATE pubsub_outbox_scheduled
  SET attributes = outbox_doubt(its_backup) || attributes
  -- Otherwise the doubt lasts until now, which outbox_scheduled_doubt covers.
  WHERE stopped IS NOT NULL AND EXISTS (TABLE twinbox_hold) AND scheduled_at > stopped;
  SELECT coalesce(stopped, now());
$$;

CREATE OR REPLACE FUNCTION twinbox_has_run(side text, its_name text)
RETURNS boolean
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT CASE side
    WHEN 'inbox' THEN
      EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_name)
      OR EXISTS (SELECT FROM twinbox_process WHERE part = 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name)
      OR EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name)
    ELSE
      EXISTS (SELECT FROM twinbox_process WHERE part <> 'consume' AND name = its_name)
      OR EXISTS (SELECT FROM produce_watermark WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = its_name)
      OR EXISTS (SELECT FROM pubsub_outbox_scheduled WHERE topic_name = its_name)
  END
$$;
