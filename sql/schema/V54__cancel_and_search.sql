-- Services can cancel scheduled events, and scheduling that has no effect is reported.
SELECT twinbox_lock_with_retries('LOCK pubsub_outbox_done, produce_changed');

ALTER TABLE pubsub_outbox_done ADD COLUMN was_scheduled boolean;
COMMENT ON COLUMN pubsub_outbox_done.was_scheduled IS 'True if the event was cancelled, discarded or erased while it was still scheduled.';

ALTER TABLE produce_changed ADD COLUMN refused_due_at timestamptz;
COMMENT ON COLUMN produce_changed.refused_due_at IS 'The time for which the key was used again, after its event had been cancelled or emitted. payload_hash then covers this time too.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION outbox_cancel(topic text, event_key text, source text DEFAULT 'service')
RETURNS boolean
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
  event    pubsub_outbox_scheduled;
BEGIN
  -- This waits for a dispatcher that is moving the event.
  SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event_id FOR UPDATE;
  IF FOUND AND outbox_was_due_in_lost_time(event.scheduled_at, event.due_at, event.attributes) THEN
    RAISE WARNING 'Event % is not cancelled, because it may have been emitted before the database was restored.', event_id
      USING HINT = 'If you know that it was not, cancel it with the command outbox-discard.';
  ELSIF FOUND THEN
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
    -- The unique id decides between this call and an outbox_put of the same key, at every isolation level.
    INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, is_cancelled)
    SELECT event_id, topic, source, event_key, event.payload, event.attributes - ARRAY['outbox_doubt', 'outbox_doubt_ends'], event.ordering_key, true
    WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id)
    ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
    IF FOUND THEN
      INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
      VALUES (event_id, topic, source, substr(sha256(event.payload), 1, 16), 'cancelled', true)
      ON CONFLICT DO NOTHING;
      RETURN FOUND;
    END IF;
  END IF;
  RETURN EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled AND message_id IS NULL)
         AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id AND NOT is_cancelled);
END
$$;

COMMENT ON FUNCTION outbox_cancel(text,text,text) IS
  'Cancels a scheduled event, if the caller''s transaction commits. Returns true if the event was never emitted and never will be, also when the call is repeated. An unknown key returns false, and can still be used.';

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
  DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = NULL, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % is known with another payload. The new one is not sent.', event_id
      USING HINT = 'To send a correction, use a new event_key. produce_changed lists this event.';
  END IF;
END
$$;

CREATE OR REPLACE FUNCTION outbox_drop_scheduled(ids uuid[], reason text)
RETURNS SETOF text
LANGUAGE sql
AS $$
  WITH dropped AS (
    DELETE FROM pubsub_outbox_scheduled WHERE id IN (SELECT unnest(ids)) RETURNING *
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
  SELECT id, topic_name, source, substr(sha256(payload), 1, 16), coalesce(reason, ''), true
  FROM dropped
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = dropped.id)
  ON CONFLICT DO NOTHING
  RETURNING CAST(id AS text)
$$;

CREATE OR REPLACE FUNCTION outbox_erase_event(event uuid)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  PERFORM outbox_drop_scheduled(ARRAY[event], 'erased');
  UPDATE produce_changed SET event_key = CAST(id AS text) WHERE id = event;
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

CREATE OR REPLACE FUNCTION outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint)
RETURNS SETOF uuid
LANGUAGE sql
STABLE
ROWS 10
SET enable_seqscan TO off
AS $$
  SELECT id
  -- The first four ranges have the ASCII characters between the digits and the letters.
  FROM (VALUES (true, '', '0'), (true, ':', 'A'), (true, '[', 'a'), (true, '{', chr(127)), (false, '', chr(1114111))) AS next (ends_word, low, high),
       LATERAL (SELECT id
                FROM (SELECT id, topic_name, event_key FROM pubsub_outbox UNION ALL SELECT id, topic_name, event_key FROM pubsub_outbox_scheduled) AS event
                WHERE left(event_key, 100) COLLATE "C" BETWEEN left(beginning || low, 100) AND left(beginning || high, 100)
                  AND event_key COLLATE "C" >= beginning || low AND event_key COLLATE "C" < beginning || high AND (topic_name = topic) IS NOT FALSE
                ORDER BY left(event_key, 100) COLLATE "C" DESC
                LIMIT greatest(max_events + 1, 1000)) AS found
  WHERE ends_word = (whole_word AND beginning ~ '[[:alnum:]]$')
$$;

COMMENT ON FUNCTION outbox_keys_from(text,text,boolean,bigint) IS
  'The events whose keys have this beginning, in one topic or, for NULL, in all. With whole_word, no letter or digit may follow the beginning. If there are more than max_events and more than 1,000, those with the lowest keys may be left out.';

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
      INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, created_at)
      SELECT event.id, topic, event.source, event.event_key, event.payload, doubt || event.attributes, event.ordering_key, greatest(event.due_at, event.scheduled_at)
      FROM outbox_scheduled_doubt(event.scheduled_at, event.due_at)
      WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event.id)
      ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
      IF NOT FOUND THEN
        PERFORM outbox_report_reuse(event.id, topic, event.source, event.event_key, event.payload, event.due_at,
                                    is_later => event.due_at > event.scheduled_at AND event.scheduled_at > coalesce(created_at, done_at),
                                    is_in_doubt => (doubt || event.attributes) ->> 'outbox_doubt' IS NOT NULL)
        FROM pubsub_outbox_status, outbox_scheduled_doubt(event.scheduled_at, event.due_at)
        WHERE id = event.id;
      END IF;
      room := room - 1;
    EXCEPTION WHEN lock_not_available THEN
    END;
    EXIT WHEN room = 0;
  END LOOP;
  RETURN room = 0;
END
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

CREATE OR REPLACE FUNCTION outbox_report_reuse(
  event_id uuid, topic text, its_source text, its_key text, its_payload bytea, due_at timestamptz, is_later boolean, is_in_doubt boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  IF (is_later OR EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled)) AND is_in_doubt IS NOT TRUE AND NOT twinbox_is_held('') THEN
    INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash, refused_due_at)
    SELECT event_id, topic, its_source, its_key, known_hash, substr(sha256(its_payload || timestamptz_send(due_at)), 1, 16), due_at
    FROM produce_known(event_id)
    ON CONFLICT ON CONSTRAINT produce_changed_pkey
    DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = due_at, last_seen_at = now(), times_seen = changed.times_seen + 1;
    RAISE WARNING 'Event % has already been cancelled or emitted, so using its event_key again has no effect.', event_id
      USING HINT = 'Use a new event_key, for example with a revision number. produce_changed lists this event.';
  ELSE
    PERFORM outbox_compare_payload(event_id, topic, its_source, its_key, its_payload);
  END IF;
END
$$;

COMMENT ON FUNCTION outbox_report_reuse(uuid,text,text,text,bytea,timestamp with time zone,boolean,boolean) IS
  'Reports that the key of a cancelled or emitted event was used for a new event. If the call may be a retry or a step of a restore, only a changed payload is reported.';

CREATE OR REPLACE FUNCTION outbox_republish(ids uuid[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
SET plan_cache_mode TO force_custom_plan
AS $$
DECLARE
  republished text[];
BEGIN
  WITH queued AS (
    INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
    SELECT seq, topic_name, ordering_key
    FROM pubsub_outbox
    WHERE id = ANY (ids) AND NOT is_cancelled
    -- Keeps retention from deleting the event meanwhile.
    FOR KEY SHARE
    ON CONFLICT DO NOTHING
    RETURNING seq
  ),
  event AS (
    SELECT seq, id,
           attributes || jsonb_build_object('outbox_created_at', to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')) AS attributes
    FROM pubsub_outbox
    JOIN queued USING (seq)
  ),
  -- Tells a consumer that has lost the event since when its call may have been made.
  marked AS (
    UPDATE pubsub_outbox AS o
    SET attributes = event.attributes
    FROM event
    JOIN pubsub_outbox_done AS done USING (id)
    WHERE o.seq = event.seq
      AND done.message_id IS NOT NULL
      AND outbox_refusal(o.topic_name, o.payload, event.attributes, o.ordering_key) IS NULL
  )
  SELECT array_agg(CAST(id AS text)) INTO republished FROM event;
  RETURN twinbox_audit_add('outbox_republish', reason, republished);
END
$$;

COMMENT ON FUNCTION outbox_republish(uuid[],text) IS
  'Publishes events again that were published or discarded, under the same id. Skips cancelled events, and those whose payload retention has deleted.';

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
  -- rehearse, which never commits, sets this to see events that the handler has scheduled before.
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key || coalesce(current_setting('twinbox.rehearsal', true), ''));
  doubt    CONSTANT jsonb := coalesce(nullif(current_setting('twinbox.doubt', true), ''), '{}');
  refusal  CONSTANT text := CASE
    WHEN coalesce(btrim(event_key), '') = '' THEN 'A scheduled event needs an event_key, such as ''INV-7/reminder-1''.'
    WHEN isfinite(due_at) IS NOT TRUE THEN 'A scheduled event needs a time, such as due_at => now() + interval ''3 days''.'
    WHEN due_at > now() + interval '100 years' THEN 'due_at is more than 100 years away. Were milliseconds taken for seconds?'
    WHEN event_id IS NULL OR btrim(source) = '' THEN 'The topic and the source must not be NULL or blank.'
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
    -- Reading pubsub_outbox would make serializable transactions fail each other. For those, outbox_move_due looks there.
    IF current_setting('transaction_isolation') = 'serializable' OR NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id) THEN
      RETURN event_id;
    END IF;
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
  END IF;

  first_due_at := (SELECT first.due_at FROM pubsub_outbox_scheduled AS first WHERE id = event_id);
  IF abs(extract(EPOCH FROM due_at - first_due_at)) > 86400 AND doubt = '{}' AND NOT twinbox_is_held('') THEN
    RAISE WARNING 'Event % is already scheduled for %, and keeps that time.', event_id, first_due_at
      USING HINT = 'To move an event, call outbox_cancel, and schedule it under a new event_key.';
  END IF;
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, due_at,
                              is_later => first_due_at IS NULL AND due_at > clock_timestamp(), is_in_doubt => doubt <> '{}');
  RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION outbox_was_due_in_lost_time(scheduled_at timestamptz, due_at timestamptz, attributes jsonb)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT EXISTS (
    SELECT
    FROM (SELECT backup, doubt_until FROM twinbox_restore
          UNION ALL SELECT coalesce(active_at, 'epoch'), now() FROM twinbox_database WHERE twinbox_is_held('')) AS lost
    WHERE (scheduled_at <= doubt_until OR attributes ->> 'outbox_doubt' IS NOT NULL)
      -- An event that was scheduled again may first have been scheduled right after the backup, with the same delay.
      AND due_at - greatest(scheduled_at - backup, '0') <= doubt_until)
$$;

COMMENT ON FUNCTION outbox_was_due_in_lost_time(timestamp with time zone,timestamp with time zone,jsonb) IS
  'Whether a scheduled event may have fallen due in the time that a restore has lost.';

CREATE OR REPLACE FUNCTION pubsub_outbox_enqueue()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  refusal   text;
  has_nulls boolean;
BEGIN
  -- Should an invalid event get past this, Pub/Sub rejects it, and it ends as a dead event.
  IF current_setting('twinbox.checked', true) IS DISTINCT FROM 'on' THEN
    SELECT min(outbox_refusal(topic_name, payload, outbox_attributes(attributes), ordering_key)),
           bool_or(attributes <> outbox_attributes(attributes))
    INTO refusal, has_nulls
    FROM inserted;
  END IF;
  IF refusal IS NOT NULL THEN
    RAISE EXCEPTION 'Pub/Sub would reject this event: %', refusal USING ERRCODE = 'check_violation';
  END IF;
  IF has_nulls THEN
    -- Not a join. After many events at once, its plan would read the whole table for each single one.
    UPDATE pubsub_outbox
    SET attributes = outbox_attributes(attributes)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted WHERE attributes <> outbox_attributes(attributes)));
  END IF;
  IF current_setting('twinbox.doubt', true) <> '' THEN
    -- Even if Pub/Sub then rejects the event. Without the attribute, its call could be made twice.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.doubt') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted));
  END IF;
  IF current_setting('twinbox.trace', true) <> '' THEN
    -- Unless the event has a trace of its own, or would then exceed Pub/Sub's limits.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.trace') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted))
      AND attributes ->> 'traceparent' IS NULL
      AND outbox_refusal(topic_name, payload, attributes || CAST(current_setting('twinbox.trace') AS jsonb), ordering_key) IS NULL;
  END IF;
  INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
  SELECT seq, topic_name, ordering_key
  FROM inserted
  WHERE NOT is_cancelled;
  RETURN NULL;
END
$$;

CREATE OR REPLACE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not sent, because the event_key is known with another payload%s: %s%s. Send corrections under a new event_key, then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

-- The index on time cannot sort. So a sample of keys supplies ever later times, until 1,000 keys are no newer than one of them.
CREATE OR REPLACE FUNCTION reconcile_first_keys(its_consumer text)
RETURNS text[]
LANGUAGE plpgsql
STABLE
SET plan_cache_mode TO force_custom_plan
SET enable_seqscan TO off
AS $$
DECLARE
  times CONSTANT timestamptz[] := ARRAY(
    SELECT * FROM (SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer ORDER BY idempotency_key LIMIT 1000) AS sample ORDER BY 1);
  until timestamptz;
  keys  text[];
BEGIN
  FOREACH until IN ARRAY ARRAY[times[1], times[4], times[16], times[100], times[cardinality(times)]] LOOP
    keys := ARRAY(SELECT idempotency_key FROM transactional_inbox WHERE consumer = its_consumer AND created_at <= until ORDER BY created_at LIMIT 1000);
    EXIT WHEN cardinality(keys) = 1000;
  END LOOP;
  RETURN keys;
END
$$;

COMMENT ON FUNCTION reconcile_first_keys(text) IS
  'The first 1,000 keys that a consumer has recorded.';

CREATE OR REPLACE FUNCTION reconcile_has_published(topic text, until timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
STRICT
-- PostgreSQL would expect an early match, and read the whole history if there is none.
SET enable_seqscan TO off
AS $$ SELECT EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = topic AND done_at < until) $$;

COMMENT ON FUNCTION reconcile_has_published(text,timestamp with time zone) IS
  'Whether a topic has published or discarded an event before this time.';

CREATE OR REPLACE FUNCTION twinbox_error_kind(error text)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
RETURN hashtextextended(coalesce(substring(error FROM '\.yaml:\d+:'), '')
                        || coalesce(substring(error FROM 'answered \d+'), '')
                        || coalesce(substring(error FROM 'postponed, because \S+'), '')
                        || coalesce(substring(error FROM '\(host \S+\)'), '')
                        || regexp_replace(left(error, 300), '[\w-]*\d[\w-]*', '', 'g'), 0);

CREATE OR REPLACE FUNCTION twinbox_event_name(event uuid, stored bigint, OUT event_key text, OUT type text)
LANGUAGE sql
STABLE
AS $$
  SELECT o.event_key,
         CASE WHEN current_setting('twinbox.shows_attributes', true) = 'true'
              THEN coalesce(o.attributes ->> 'type', inbox_message_key('attributes.type', NULL, l.attributes, NULL)) END
  FROM (SELECT (SELECT attributes FROM transactional_inbox_dead_letter WHERE id = stored)) AS l
  LEFT JOIN LATERAL (
    SELECT *
    FROM (SELECT id, event_key, attributes FROM pubsub_outbox UNION ALL SELECT id, event_key, attributes FROM pubsub_outbox_scheduled) AS each
    WHERE id = (SELECT coalesce(event, inbox_event_id(l.attributes)))
    LIMIT 1) AS o ON true
$$;

COMMENT ON FUNCTION twinbox_event_name(uuid,bigint) IS
  'The event key of an event or a stored message and, if the operation may show attributes, its type.';

CREATE OR REPLACE FUNCTION twinbox_topics()
RETURNS SETOF text
LANGUAGE sql
STABLE
ROWS 10
AS $$
  WITH RECURSIVE emitted (topic) AS (
    SELECT '' COLLATE "C"
    UNION ALL
    -- This takes one look into each index for each topic.
    SELECT least((SELECT min(topic_name) FROM pubsub_outbox WHERE topic_name > topic), (SELECT min(topic_name) FROM pubsub_outbox_scheduled WHERE topic_name > topic))
    FROM emitted
    WHERE topic IS NOT NULL
  )
  SELECT topic FROM emitted WHERE topic <> ''
  UNION SELECT topic_name FROM produce_watermark
  UNION SELECT topic_name FROM twinbox_retention
  UNION SELECT value FROM twinbox_name WHERE setting = 'topic.name'
$$;

COMMENT ON FUNCTION twinbox_topics() IS
  'The topics that have events, a query or a consumer in this database.';
