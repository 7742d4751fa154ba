-- The outbox functions. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== outbox_add_doubt
-- Marks an event as a possible duplicate (attribute outbox_doubt) if it was emitted after a backup was taken and before its restore ended.

-- Marks an event as a possible duplicate if a database restore may have erased an earlier copy of it. This depends on when the event's transaction
-- began (created_at), not on when it commits.
CREATE OR REPLACE FUNCTION outbox_add_doubt(attributes jsonb, created_at timestamptz)
RETURNS jsonb
LANGUAGE sql
STABLE
RETURN (SELECT outbox_doubt(min(backup))
        FROM twinbox_restore
        -- Also match a restore that this transaction has just recorded, whose doubt_until equals now().
        WHERE created_at > backup AND (with_outbox AND created_at <= doubt_until OR doubt_until = now())) || attributes;

-- ==== outbox_attributes
-- Returns the attributes to publish, which leaves out those whose value is null.

-- A database that has the domain outbox_topic has a variant of this function (see V10). A migration must preserve that variant.
CREATE OR REPLACE FUNCTION outbox_attributes(attributes jsonb)
RETURNS jsonb
LANGUAGE sql
IMMUTABLE
PARALLEL SAFE
RETURN coalesce(nullif(jsonb_strip_nulls(attributes), 'null'), '{}');

-- ==== outbox_attributes_hash
-- Returns a hash of the attributes that belong to an event's content. Those of traces and of Twinbox may differ when it is emitted again.

CREATE OR REPLACE FUNCTION outbox_attributes_hash(attributes jsonb)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
PARALLEL SAFE
RETURN CASE WHEN jsonb_typeof(attributes) = 'object' THEN jsonb_hash_extended(
  jsonb_strip_nulls(attributes) - ARRAY['traceparent', 'tracestate', 'baggage', 'outbox_doubt', 'outbox_doubt_ends', 'outbox_created_at'], 0) ELSE 0 END;

-- ==== outbox_cancel
-- Cancels a scheduled event as part of the caller's transaction. Returns true if the event is cancelled, now or earlier.
-- For an unknown event key, it returns false, and does not prevent a later event with that key.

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
  -- Lock the scheduled event, because `dispatch` may be moving it into the outbox right now.
  SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event_id FOR UPDATE;
  IF FOUND AND outbox_was_due_in_lost_time(event.scheduled_at, event.due_at, event.attributes) THEN
    RAISE WARNING 'Event % is not cancelled, because it may have been emitted before the database was restored.', event_id
      USING HINT = 'If you know that it was not, cancel it with the command outbox-discard.';
  ELSIF FOUND THEN
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
    -- Insert the event as cancelled, so that the outbox's unique id stops a concurrent outbox_put from emitting it, at any isolation level.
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

-- ==== outbox_compare_content
-- Warns, and adds a row to produce_changed, if an existing event is emitted again with another payload or other attributes. Neither is published.
-- If the payload is NULL, only the attributes are compared.

CREATE OR REPLACE FUNCTION outbox_compare_content(event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT event_id, topic, its_source, its_key, known.hash, content
  FROM (SELECT payload_hash AS hash FROM pubsub_outbox WHERE id = event_id
        UNION ALL
        SELECT payload_hash FROM pubsub_outbox_done WHERE id = event_id
        UNION ALL
        SELECT substr(sha256(payload), 1, 16) FROM pubsub_outbox_scheduled WHERE id = event_id
        LIMIT 1) AS known,
       produce_content_hash(coalesce(substr(sha256(its_payload), 1, 16), known.hash), outbox_attributes_hash(its_attributes),
                            produce_known_attributes(event_id)) AS content
  WHERE known.hash <> content
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = NULL, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % already exists with another payload or other attributes. The new ones are not emitted.', event_id
      USING HINT = 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. produce_changed lists this event.';
  END IF;
END
$$;

-- ==== outbox_count_unpublished
-- Counts the events of a topic that are scheduled, waiting to be published, or dead.

CREATE OR REPLACE FUNCTION outbox_count_unpublished(topic text)
RETURNS bigint
LANGUAGE sql
STABLE
AS $$
  SELECT (SELECT count(*) FROM pubsub_outbox_scheduled WHERE topic_name = topic) + (SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = topic)
$$;

-- ==== outbox_discard
-- Discards unpublished events, including dead and scheduled ones. Emitting a discarded event again does not publish it.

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
    -- If an event is being published, its row is locked, so this DELETE waits until publishing ends.
    DELETE FROM pubsub_outbox_queue AS q
    USING pubsub_outbox AS o
    WHERE o.id = ANY (ids)
      AND q.seq = o.seq
    RETURNING o.id, o.topic_name, o.source, o.payload_hash, o.attributes
  ),
  done AS (
    INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, attributes_hash, discard_reason)
    SELECT id, topic_name, source, payload_hash, outbox_attributes_hash(attributes), outbox_discard.reason
    FROM changed
    -- If the event has already been published once, keep that record instead of marking it as discarded.
    ON CONFLICT DO NOTHING
  )
  SELECT discarded || array_agg(CAST(id AS text)) INTO discarded FROM changed;
  RETURN twinbox_audit_add('outbox_discard', reason, discarded);
END
$$;

-- ==== outbox_doubt
-- Builds the attribute outbox_doubt, which marks an event as a possible duplicate. Its value is the earliest time at which the original may have
-- been published. Returns an empty object if that time is NULL.

CREATE OR REPLACE FUNCTION outbox_doubt(since timestamptz)
RETURNS jsonb
LANGUAGE sql
STABLE
RETURN jsonb_strip_nulls(jsonb_build_object('outbox_doubt', to_char(since AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')));

-- ==== outbox_drop_scheduled
-- Deletes scheduled events, records them as discarded, and returns their ids. Waits for any dispatcher that is moving one into the outbox.

CREATE OR REPLACE FUNCTION outbox_drop_scheduled(ids uuid[], reason text)
RETURNS SETOF text
LANGUAGE sql
AS $$
  WITH dropped AS (
    DELETE FROM pubsub_outbox_scheduled WHERE id IN (SELECT unnest(ids)) RETURNING *
  ),
  remembered AS (
    INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM dropped ON CONFLICT DO NOTHING
  ),
  -- Keep the event as cancelled, as outbox_cancel does, so that a search for its key still finds it.
  kept AS (
    INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, is_cancelled)
    SELECT id, topic_name, source, event_key, payload, attributes - ARRAY['outbox_doubt', 'outbox_doubt_ends'], ordering_key, true
    FROM dropped
    WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = dropped.id)
    ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING
  )
  INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, discard_reason, was_scheduled)
  SELECT id, topic_name, source, substr(sha256(payload), 1, 16), coalesce(reason, ''), true
  FROM dropped
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = dropped.id)
  ON CONFLICT DO NOTHING
  RETURNING CAST(id AS text)
$$;

-- ==== outbox_erase_event
-- Erases an event's content from the outbox for twinbox_erase, and keeps its id so that the event cannot be emitted again.

CREATE OR REPLACE FUNCTION outbox_erase_event(event uuid)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  PERFORM outbox_drop_scheduled(ARRAY[event], 'erased');
  UPDATE produce_changed SET event_key = CAST(id AS text) WHERE id = event;
  -- If the event is being published, its row is locked, so this DELETE waits until publishing ends.
  DELETE FROM pubsub_outbox_queue WHERE seq = (SELECT seq FROM pubsub_outbox WHERE id = event);
  WITH deleted AS (
    DELETE FROM pubsub_outbox WHERE id = event RETURNING topic_name, source, payload_hash
  ),
  -- Blank our copy of a rejected BigQuery row instead of deleting it. Otherwise, `produce` would store the erased data again.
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

-- ==== outbox_event_id
-- Computes an event's id from its topic, source and event key, so that the same event always gets the same id.

CREATE OR REPLACE FUNCTION outbox_event_id(topic text, source text, event_key text)
RETURNS uuid
LANGUAGE plpgsql
IMMUTABLE
STRICT
PARALLEL SAFE
AS $$
DECLARE
  hash bytea := sha256(int4send(octet_length(topic)) || convert_to(topic, 'UTF8')
                    || int4send(octet_length(source)) || convert_to(source, 'UTF8')
                    || int4send(octet_length(event_key)) || convert_to(event_key, 'UTF8'));
BEGIN
  -- The id is the first 16 bytes of the hash, with the version and variant bits of a UUIDv8.
  hash := set_byte(hash, 6, get_byte(hash, 6) & 15 | 128);
  hash := set_byte(hash, 8, get_byte(hash, 8) & 63 | 128);
  RETURN CAST(encode(substr(hash, 1, 16), 'hex') AS uuid);
END
$$;

-- ==== outbox_events_of
-- Finds events by their custom message keys (twinbox.consume.key). That requires reading all of the topic's payloads. If read_payloads is false, it
-- finds only erased events, whose keys are stored.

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

-- ==== outbox_find
-- Finds events by a comma-separated list of ids, event keys or failure group ids. An entry that matches nothing is returned with a NULL id.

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

-- ==== outbox_is_postponed
-- Returns whether an event's next attempt is further ahead than the longest retry delay, which suggests that the clock was wrong.

CREATE OR REPLACE FUNCTION outbox_is_postponed(due_at timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
RETURN due_at > now() + interval '10 minutes' AND due_at < 'infinity';

-- ==== outbox_key_refusal
-- Returns why an event key or a source is too long for a new event, or NULL. Callers must still accept an event that exists, as a duplicate.

CREATE OR REPLACE FUNCTION outbox_key_refusal(source text, event_key text)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN octet_length(event_key) > 10000
              THEN 'event_key has ' || CAST(octet_length(event_key) AS text) || ' bytes; the limit is 10000. Use the id of what has happened, or a hash'
            WHEN octet_length(source) > 10000 THEN 'source has ' || CAST(octet_length(source) AS text) || ' bytes; the limit is 10000' END;

-- ==== outbox_keys_from
-- Finds the events whose event key starts with the given text. A NULL topic means all topics. With whole_word, INV-77 finds INV-77/reminder, but not
-- INV-770. If more than max_events match, those whose keys sort first may be left out.

CREATE OR REPLACE FUNCTION outbox_keys_from(topic text, beginning text, whole_word boolean, max_events bigint)
RETURNS SETOF uuid
LANGUAGE sql
STABLE
ROWS 10
SET enable_seqscan TO off
AS $$
  SELECT id
  -- These ranges limit the character after the searched prefix. A whole-word search allows only ASCII characters other than letters and digits.
  FROM (VALUES (true, '', '0'), (true, ':', 'A'), (true, '[', 'a'), (true, '{', chr(127)), (false, '', chr(1114111))) AS next (ends_word, low, high),
       LATERAL (SELECT id
                FROM (SELECT id, topic_name, event_key FROM pubsub_outbox UNION ALL SELECT id, topic_name, event_key FROM pubsub_outbox_scheduled) AS event
                WHERE left(event_key, 100) COLLATE "C" BETWEEN left(beginning || low, 100) AND left(beginning || high, 100)
                  AND event_key COLLATE "C" >= beginning || low AND event_key COLLATE "C" < beginning || high AND (topic_name = topic) IS NOT FALSE
                ORDER BY left(event_key, 100) COLLATE "C" DESC
                LIMIT greatest(max_events + 1, 1000)) AS found
  -- Every character outside ASCII belongs to a word, whatever the database's locale.
  WHERE ends_word = (whole_word AND beginning ~ '([[:alnum:]]|[^[:ascii:]])$')
$$;

-- ==== outbox_message_key
-- Computes the message key that a consumer would give an event. Returns NULL if the event lacks the key, or its payload has been deleted.

CREATE OR REPLACE FUNCTION outbox_message_key(key_parts text, event uuid)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT inbox_message_key(key_parts, payload, CAST(coalesce(attributes, '{}') || jsonb_build_object('outbox_id', event) AS json),
                           (SELECT message_id FROM pubsub_outbox_done WHERE id = event))
  FROM (SELECT) AS one
  LEFT JOIN pubsub_outbox ON id = event
$$;

-- ==== outbox_move_due
-- Moves a batch of a topic's due scheduled events into the outbox, and returns whether there may be more. Skips an event that another
-- transaction has locked, and the later events of its ordering key.

CREATE OR REPLACE FUNCTION outbox_move_due(topic text)
RETURNS boolean
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
SET lock_timeout TO '50ms'
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET enable_sort TO off
AS $$
DECLARE
  -- A batch has at most 60 events, because each takes a subtransaction, and more than 64 subtransactions would slow other sessions down.
  room  int := 60;
  event pubsub_outbox_scheduled;
BEGIN
  -- Skip validation, because the events were validated when they were scheduled. If an attribute added after a restore makes one too large, it fails
  -- later, when it is published.
  PERFORM set_config('twinbox.checked', 'on', true);
  FOR event IN SELECT * FROM pubsub_outbox_scheduled WHERE topic_name = topic AND due_at <= now() ORDER BY due_at, seq LOOP
    IF event.ordering_key IS NOT NULL THEN
      -- Compare topic_name with IS NOT DISTINCT FROM. With =, PostgreSQL could scan all of the topic's scheduled events.
      CONTINUE WHEN event.id IS DISTINCT FROM (SELECT id FROM pubsub_outbox_scheduled
                                               WHERE ordering_key = event.ordering_key AND topic_name IS NOT DISTINCT FROM topic
                                               ORDER BY due_at, seq LIMIT 1);
    END IF;
    BEGIN
      SELECT * INTO event FROM pubsub_outbox_scheduled WHERE id = event.id FOR UPDATE SKIP LOCKED;
      CONTINUE WHEN NOT FOUND;
      -- Take the same lock on the ordering key as outbox_put. If the lock is busy, leave the event for later. A NULL key takes no lock.
      CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashtextextended('outbox_put' || chr(31) || topic || chr(31) || event.ordering_key, 0));
      DELETE FROM pubsub_outbox_scheduled WHERE id = event.id;
      -- Use the event's due time as created_at, so that `reconcile` expects the event from then on, even if it reaches the outbox late.
      INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key, created_at)
      SELECT event.id, topic, event.source, event.event_key, event.payload, doubt || event.attributes, event.ordering_key, greatest(event.due_at, event.scheduled_at)
      FROM outbox_scheduled_doubt(event.scheduled_at, event.due_at)
      WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event.id)
      ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
      IF NOT FOUND THEN
        PERFORM outbox_report_reuse(event.id, topic, event.source, event.event_key, event.payload, event.attributes, event.due_at,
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

-- ==== outbox_new_id
-- Generates a UUIDv7 as the id of an event without an event key. Ids that grow with time keep index inserts fast.

CREATE OR REPLACE FUNCTION outbox_new_id()
RETURNS uuid
LANGUAGE sql
VOLATILE
PARALLEL SAFE
AS $$
  SELECT CAST(encode(set_byte(id, 6, get_byte(id, 6) & 15 | 112), 'hex') AS uuid)
  FROM (SELECT overlay(uuid_send(gen_random_uuid())
                       PLACING substr(int8send(CAST(extract(EPOCH FROM clock_timestamp()) * 1000 AS bigint)), 3)
                       FROM 1 FOR 6) AS id) AS random_after_milliseconds
$$;

-- ==== outbox_origin
-- Returns the topic and source of an event, or NULL if this outbox has never had the event.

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

-- ==== outbox_put

-- Overloads of outbox_put for other argument types. They run with the caller's permissions. A jsonb payload loses its key order and spaces. A
-- migration must not recreate these overloads in a database that has the domain outbox_topic, because it has others instead (see V10).
DO $$
DECLARE
  payload    text;
  attributes text;
BEGIN
  FOREACH payload IN ARRAY ARRAY['text', 'bytea', 'json', 'jsonb'] LOOP
    FOREACH attributes IN ARRAY ARRAY['jsonb', 'json', 'text'] LOOP
      CONTINUE WHEN attributes = 'jsonb' AND payload IN ('text', 'bytea');
      EXECUTE format(
        'CREATE OR REPLACE FUNCTION outbox_put(
           topic text, payload %s, attributes %s, ordering_key text DEFAULT NULL, event_key text DEFAULT NULL,
           source text DEFAULT ''service'')
         RETURNS uuid
         LANGUAGE sql
         RETURN outbox_put(topic, CAST(payload AS %s), CAST(attributes AS jsonb), ordering_key, event_key, source)',
        payload,
        -- Give only the jsonb attributes a default. Otherwise, PostgreSQL could not choose an overload when the attributes are omitted.
        attributes || CASE attributes WHEN 'jsonb' THEN ' DEFAULT ''{}''' ELSE '' END,
        CASE payload WHEN 'bytea' THEN 'bytea' ELSE 'text' END);
    END LOOP;
  END LOOP;
END
$$;

-- ==== outbox_put
-- Emits an event in the caller's transaction and returns its id. An event_key that identifies the event makes it safe to
-- repeat the call. Transactions that use the same ordering keys in a different order can deadlock: PostgreSQL then aborts
-- one of them, which can be repeated.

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

  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, attributes, now(),
                              is_later => false, is_in_doubt => current_setting('twinbox.doubt', true) <> '');
  RETURN event_id;
END
$$;

-- ==== outbox_put
-- Emits an event with a text payload, which is published as UTF-8.

CREATE OR REPLACE FUNCTION outbox_put(
  topic        text,
  payload      text,
  attributes   jsonb DEFAULT '{}',
  ordering_key text DEFAULT NULL,
  event_key    text DEFAULT NULL,
  source       text DEFAULT 'service')
RETURNS uuid
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT outbox_put(topic, convert_to(payload, 'UTF8'), attributes, ordering_key, event_key, source)
$$;

-- ==== outbox_receive
-- Emits a webhook's event like outbox_put, and returns its id. A sender may change the body when it repeats a request, so only other attributes
-- make a repeat a changed row.

CREATE OR REPLACE FUNCTION outbox_receive(topic text, source text, event_key text, payload bytea, attributes jsonb)
RETURNS uuid
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  event_id CONSTANT uuid := outbox_event_id(topic, source, event_key);
BEGIN
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes)
  SELECT event_id, topic, source, event_key, payload, attributes
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_done AS done WHERE done.id = event_id)
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING;
  IF NOT FOUND THEN
    PERFORM outbox_compare_content(event_id, topic, source, event_key, NULL, attributes);
  END IF;
  RETURN event_id;
END
$$;

-- ==== outbox_refusal
-- Returns why Pub/Sub would reject an event, or NULL if the event is valid. The limits are those of cloud.google.com/pubsub/quotas.

CREATE OR REPLACE FUNCTION outbox_refusal(topic text, payload bytea, attributes jsonb, ordering_key text)
RETURNS text
LANGUAGE plpgsql
IMMUTABLE
PARALLEL SAFE
AS $$
DECLARE
  -- Pub/Sub allows 10,000,000 bytes and 100 attributes. The limits here leave room for the attribute outbox_id, which Twinbox adds.
  max_bytes      CONSTANT int := 9999000;
  max_attributes CONSTANT int := 99;
  number    int := 0;
  bytes     bigint := 0;
  violation text;
BEGIN
  IF topic !~ '^[A-Za-z][A-Za-z0-9._~+%-]{2,254}$' OR topic LIKE 'goog%' THEN
    RETURN format('"%s" is not the name of a topic: 3 to 255 letters, digits and -._~+%%, starting with a letter but not with "goog"',
                  left(topic, 300));
  END IF;
  IF payload IS NULL THEN
    RETURN 'the payload is NULL';
  END IF;
  IF octet_length(ordering_key) NOT BETWEEN 1 AND 1024 THEN
    RETURN format('the ordering key has %s bytes; Pub/Sub allows 1 to 1024', octet_length(ordering_key));
  END IF;
  IF jsonb_typeof(attributes) <> 'object' THEN
    RETURN 'attributes must be a JSON object, such as {"type": "issued"}';
  END IF;
  -- Check each attribute only if a cheap test suggests a problem, because the full check takes ten times as long.
  IF octet_length(payload) > 9000000
     OR octet_length(CAST(attributes AS text)) > 256
     OR CAST(attributes AS text) ~* '""|goog|outbox_id'
     OR jsonb_path_exists(attributes, 'strict $.* ? (@.type() != "string")') THEN
    SELECT count(*),
           sum(octet_length(name) + octet_length(value) + 12),
           min('attribute "' || left(name, 40) || '" ' || CASE
             WHEN type <> 'string' THEN format('is a JSON %s; Pub/Sub allows strings only', type)
             WHEN octet_length(name) NOT BETWEEN 1 AND 256 THEN format('has a name of %s bytes; Pub/Sub allows 1 to 256', octet_length(name))
             WHEN octet_length(value) > 1024 THEN format('has a value of %s bytes; Pub/Sub allows 1024', octet_length(value))
             WHEN name ILIKE 'goog%' THEN 'has a name that starts with "goog", which Pub/Sub reserves in any letter case'
             WHEN name = 'outbox_id' THEN 'is set by Twinbox'
           END)
    INTO number, bytes, violation
    FROM (SELECT key AS name, value #>> '{}' AS value, jsonb_typeof(value) AS type
          FROM jsonb_each(attributes)) AS attribute;
    IF violation IS NOT NULL THEN
      RETURN violation;
    END IF;
    IF number > max_attributes THEN
      RETURN format('there are %s attributes; Pub/Sub allows 100, including outbox_id', number);
    END IF;
  END IF;
  bytes := coalesce(bytes, 0) + octet_length(payload) + coalesce(octet_length(ordering_key), 0);
  IF bytes > max_bytes THEN
    RETURN format('the message has %s bytes; Pub/Sub allows 10 MB, which leaves %s for payload, attributes and ordering key', bytes, max_bytes);
  END IF;
  RETURN NULL;
END
$$;

-- ==== outbox_replay
-- Queues the given events for publishing now, if they are dead or a wrong system clock has put their due time in the future.

CREATE OR REPLACE FUNCTION outbox_replay(ids uuid[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
-- Plan each call anew, because a generic plan would compare every id with every row.
SET plan_cache_mode TO force_custom_plan
AS $$
DECLARE
  replayed text[];
BEGIN
  WITH changed AS (
    UPDATE pubsub_outbox_queue AS q
    SET due_at = clock_timestamp(),
        attempts = 0
    FROM pubsub_outbox AS o
    WHERE o.id = ANY (ids)
      AND q.seq = o.seq
      AND (q.due_at = 'infinity' OR outbox_is_postponed(q.due_at))
    RETURNING o.id
  )
  SELECT array_agg(CAST(id AS text)) INTO replayed FROM changed;
  RETURN twinbox_audit_add('outbox_replay', reason, replayed);
END
$$;

-- ==== outbox_report_reuse
-- Warns that a new event is ignored because its event key has already been used. Exact duplicates from a retry or a database restore are expected,
-- and cause no warning.

CREATE OR REPLACE FUNCTION outbox_report_reuse(
  event_id uuid, topic text, its_source text, its_key text, its_payload bytea, its_attributes jsonb, due_at timestamptz, is_later boolean, is_in_doubt boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  IF (is_later OR EXISTS (SELECT FROM pubsub_outbox_done WHERE id = event_id AND was_scheduled)) AND is_in_doubt IS NOT TRUE AND NOT twinbox_is_held('') THEN
    INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash, refused_due_at)
    SELECT event_id, topic, its_source, its_key, coalesce(known_hash, substr(sha256(scheduled.payload), 1, 16)),
           substr(sha256(its_payload || timestamptz_send(outbox_report_reuse.due_at)), 1, 16), outbox_report_reuse.due_at
    FROM produce_known(event_id)
    LEFT JOIN pubsub_outbox_scheduled AS scheduled ON scheduled.id = event_id
    ON CONFLICT ON CONSTRAINT produce_changed_pkey
    DO UPDATE SET payload_hash = excluded.payload_hash, refused_due_at = due_at, last_seen_at = now(), times_seen = changed.times_seen + 1;
    RAISE WARNING 'Event % has already been scheduled, cancelled or emitted, so using its event_key again has no effect.', event_id
      USING HINT = 'To move an event, call outbox_cancel, and then use a new event_key, for example with a revision number. If the first was emitted, the new one is booked and charged in addition. produce_changed lists this event.';
  ELSE
    PERFORM outbox_compare_content(event_id, topic, its_source, its_key, its_payload, its_attributes);
  END IF;
END
$$;

-- ==== outbox_republish
-- Republishes events that were already published or discarded, under the same id. Skips cancelled events, and those whose payload was deleted.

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
    -- Lock the event, so that retention cannot delete it before this transaction commits.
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
  -- Add the creation time to republished events, so that a restored consumer can tell whether their idempotency keys may have expired.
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

-- ==== outbox_schedule
-- Schedules an event to be emitted at due_at, and returns its id. Takes effect only if the caller's transaction commits. If the same event_key
-- is scheduled again, the first event is kept.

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
    WHEN due_at < '2000-01-01Z' THEN 'due_at is before the year 2000. Is it a field that is not set? Convert Unix seconds with to_timestamp(seconds).'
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
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, attributes, due_at,
                              is_later => coalesce(abs(extract(EPOCH FROM due_at - first_due_at)) > 86400, due_at > clock_timestamp()),
                              is_in_doubt => doubt <> '{}');
  RETURN event_id;
END
$$;

-- ==== outbox_schedule
-- Converts the payload and attributes, and calls the main overload of outbox_schedule with the caller's permissions.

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

-- ==== outbox_scheduled_doubt
-- Returns the attribute outbox_doubt ("possible duplicate") if a scheduled event may already have been emitted before a database restore.
-- Otherwise returns an empty object. Every event scheduled between the backup and the end of the restore gets the attribute, because it may be a
-- repeat of an event that the restore erased.

CREATE OR REPLACE FUNCTION outbox_scheduled_doubt(scheduled_at timestamptz, due_at timestamptz)
RETURNS TABLE (doubt jsonb)
LANGUAGE sql
STABLE
AS $$
  SELECT outbox_doubt(min(backup))
  FROM twinbox_restore
  WHERE scheduled_at <= doubt_until AND (scheduled_at > backup OR due_at <= doubt_until)
$$;

-- ==== outbox_was_due_in_lost_time
-- Returns whether a scheduled event may have fallen due between a backup and its restore.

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
      -- This event may be a re-created copy of one that the restore erased. The original may have been due earlier, so assume the earliest case,
      -- that it was scheduled at the time of the backup, with the same delay.
      AND due_at - greatest(scheduled_at - backup, '0') <= doubt_until)
$$;

-- ==== pubsub_outbox_empty_queue

CREATE OR REPLACE FUNCTION pubsub_outbox_empty_queue()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  -- Use DELETE, because TRUNCATE fails if the triggering statement truncates pubsub_outbox_queue too.
  DELETE FROM pubsub_outbox_queue;
  RETURN NULL;
END
$$;

-- ==== pubsub_outbox_enqueue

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
  -- Validate the events, unless the caller already has. An invalid event that slips through is rejected by Pub/Sub, and becomes a dead event.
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
    -- Use an array instead of a join. A join's plan, cached after a bulk insert, would scan the whole outbox for every later event.
    UPDATE pubsub_outbox
    SET attributes = outbox_attributes(attributes)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted WHERE attributes <> outbox_attributes(attributes)));
  END IF;
  IF current_setting('twinbox.doubt', true) <> '' THEN
    -- Always add the attribute that marks a possible duplicate, even beyond Pub/Sub's limits. Without it, a consumer could repeat an external call.
    UPDATE pubsub_outbox
    SET attributes = attributes || CAST(current_setting('twinbox.doubt') AS jsonb)
    WHERE seq = ANY (ARRAY(SELECT seq FROM inserted));
  END IF;
  IF current_setting('twinbox.trace', true) <> '' THEN
    -- Add the current trace context, unless the event has its own, or would then exceed Pub/Sub's limits.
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

-- ==== pubsub_outbox_keep_queued

CREATE OR REPLACE FUNCTION pubsub_outbox_keep_queued()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  IF EXISTS (SELECT FROM pubsub_outbox_queue WHERE seq = ANY (ARRAY(SELECT seq FROM deleted))) THEN
    RAISE EXCEPTION 'An event that is waiting to be published cannot be deleted. Run outbox-discard first.' USING ERRCODE = 'foreign_key_violation';
  END IF;
  -- The event keys go with these rows. With its source, an event's id can still be computed from its key.
  INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM deleted ON CONFLICT DO NOTHING;
  RETURN NULL;
END
$$;
