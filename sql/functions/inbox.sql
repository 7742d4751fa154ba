-- The inbox functions. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== inbox_analyze
-- Analyzes the tables of stored messages and calls if they have doubled in size. Autovacuum would take up to a minute.

CREATE OR REPLACE FUNCTION inbox_analyze()
RETURNS void
LANGUAGE plpgsql
SET search_path FROM CURRENT
SET client_min_messages TO error
SECURITY DEFINER
AS $$
DECLARE
  grown regclass;
BEGIN
  FOR grown IN
    SELECT oid
    FROM pg_class
    WHERE oid = ANY (CAST('{transactional_inbox_dead_letter, transactional_inbox_call}' AS regclass[]))
      AND (pg_relation_size(oid) / 8192 > 2 * relpages + 4 OR pg_stat_get_live_tuples(oid) > 2 * reltuples + 200)
  LOOP
    EXECUTE format('ANALYZE (SKIP_LOCKED) %s', grown);
  END LOOP;
END
$$;

-- ==== inbox_assign_key
-- Sets the message key of a dead letter that arrived without one, so that it can be replayed. Run it again to correct a mistyped key. Does nothing if
-- the key is already in the inbox.

CREATE OR REPLACE FUNCTION inbox_assign_key(id bigint, key text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH assigned AS (
    UPDATE transactional_inbox_dead_letter AS l
    SET idempotency_key = inbox_assign_key.key,
        key_assigned = true
    WHERE l.id = inbox_assign_key.id
      AND (l.idempotency_key IS NULL OR l.key_assigned)
      AND l.discarded_at IS NULL
      AND NOT EXISTS (
        SELECT
        FROM transactional_inbox AS i
        WHERE i.consumer = l.consumer
          AND i.idempotency_key = inbox_assign_key.key)
    RETURNING ARRAY[CAST(l.id AS text), l.idempotency_key] AS ids
  )
  SELECT count(twinbox_audit_add('inbox_assign_key', reason, ids))
  FROM assigned
$$;

-- ==== inbox_discard
-- Discards stored messages, so that they are never applied and no longer hold back later messages of their ordering key. Skips a message whose
-- call is in flight.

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

-- ==== inbox_doubt_copies
-- After an outbox restore, turns stored messages without an event_key into dead letters. Their events may be emitted again with new ids, and would
-- then be applied twice. Pass are_fresh as true for messages just received from Pub/Sub, and false when a restore checks all stored messages.

CREATE OR REPLACE FUNCTION inbox_doubt_copies(its_consumer text, keys text[], are_fresh boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  WITH dead AS (
    UPDATE transactional_inbox_dead_letter
    SET due_at = 'infinity',
        attempts = 0,
        failures = 0,
        reason = 'Restored. It has no event_key, so the same event may also come under another id. Discard it if that one has taken effect or will, and otherwise replay it'
    WHERE id = ANY (ARRAY(SELECT (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key)
                          FROM unnest(keys) AS key))
      -- Exempt messages that were already attempted, unless they have just come from Pub/Sub. Those may have failed only because of the restore.
      AND (are_fresh OR attempts + failures = 0)
      AND inbox_has_random_id(attributes)
      AND idempotency_key = CAST(inbox_event_id(attributes) AS text)
      AND CASE WHEN are_fresh THEN inbox_doubt_since(consumer, attributes, published_at) ELSE inbox_time(attributes, 'outbox_doubt') END IS NOT NULL
      -- Skip events that the restored outbox still has. Only an event that the restore erased can be emitted again under a new id.
      AND outbox_origin(inbox_event_id(attributes)) IS NULL
    RETURNING id
  )
  SELECT count(*) FROM dead
$$;

-- ==== inbox_doubt_ends
-- Returns the cutoff for treating follow-up events as possible duplicates after a restore. A message that is due later does not pass its "in doubt"
-- mark on to them. Without a cutoff, a chain of events such as monthly renewals would stay in doubt forever.

-- If a restore erased N days, events that are due up to N days after it may be duplicates. Add 35 days to cover events that are due on a fixed
-- day of the month.
CREATE OR REPLACE FUNCTION inbox_doubt_ends(since timestamptz, attributes json)
RETURNS timestamptz
LANGUAGE sql
STABLE
AS $$
  SELECT greatest(greatest(since, max(doubt_until + (doubt_until - greatest(backup, 'epoch')))) + interval '35 days', inbox_time(attributes, 'outbox_doubt_ends'))
  FROM twinbox_restore
$$;

-- ==== inbox_doubt_since
-- Returns the earliest time at which a message may have been handled before a database restore, or NULL if no restore affects the message.

CREATE OR REPLACE FUNCTION inbox_doubt_since(its_consumer text, attributes json, published_at timestamptz)
RETURNS timestamptz
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
DECLARE
  emitted CONSTANT timestamptz := least(inbox_time(attributes, 'outbox_created_at'), published_at);
BEGIN
  RETURN least(inbox_time(attributes, 'outbox_doubt'), CASE WHEN emitted < inbox_doubt_until(its_consumer) THEN emitted END);
END
$$;

-- ==== inbox_doubt_until
-- Returns when the latest database restore ended. Events from before then may be duplicates, because the restore may have erased their inbox rows.
-- Returns NULL if there was no restore, or if the consumer is too new to have received such events.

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

-- ==== inbox_erase_discarded
-- Erases a batch of discarded messages whose retention period is over.

CREATE OR REPLACE FUNCTION inbox_erase_discarded(its_consumer text, retention interval)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT inbox_remove_content(ARRAY(
    SELECT id
    FROM transactional_inbox_dead_letter
    WHERE consumer = its_consumer
      AND discarded_at < now() - retention
      AND erased_at IS NULL
    LIMIT 5000
    FOR UPDATE SKIP LOCKED))
$$;

-- ==== inbox_erase_message
-- Erases one consumer's copy of a message, and prevents it from being applied if Pub/Sub delivers it again.

CREATE OR REPLACE FUNCTION inbox_erase_message(its_consumer text, its_key text)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  stored    bigint;
  discarded boolean;
BEGIN
  -- Insert the message key into the inbox, so that later deliveries are skipped. If the handler is running, this waits for it to finish.
  INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES (its_consumer, its_key) ON CONFLICT DO NOTHING;
  IF FOUND THEN
    INSERT INTO transactional_inbox_dead_letter
      (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, discarded_at)
    VALUES (its_consumer, its_key, '', '', '{}', '', 0, now())
    ON CONFLICT ON CONSTRAINT transactional_inbox_dead_letter_once DO UPDATE SET discarded_at = now(), replay = false;
  END IF;
  SELECT id, discarded_at IS NOT NULL INTO stored, discarded
  FROM transactional_inbox_dead_letter
  WHERE consumer = its_consumer
    AND dead_letter_key = 'key:' || its_key;
  IF discarded THEN
    PERFORM inbox_remove_content(ARRAY[stored]);
  ELSE
    -- The message has already been applied, so delete any rows that it has left behind.
    DELETE FROM transactional_inbox_dead_letter WHERE id = stored;
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key;
    DELETE FROM transactional_inbox_failure WHERE consumer = its_consumer AND idempotency_key = its_key;
  END IF;
END
$$;

-- ==== inbox_event_id
-- Returns the event id in a stored message's attribute outbox_id, or NULL if there is none.

-- The id is extracted with split_part, because a capturing regular expression would be too slow for a scan of all stored messages.
CREATE OR REPLACE FUNCTION inbox_event_id(attributes json)
RETURNS uuid
LANGUAGE sql
IMMUTABLE
-- Read the attributes as text, because the operator ->> fails if any attribute contains a NUL character.
RETURN twinbox_uuid(split_part(split_part(replace(CAST(attributes AS text), '"outbox_id" :', '"outbox_id":'), '"outbox_id":', 2), '"', 2));

-- ==== inbox_find
-- Finds a consumer's stored messages from a comma-separated list of ids, which may include ids of groups of failures. A numeric row id also
-- finds another consumer's message. Entries without a match are returned with a NULL id.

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

-- ==== inbox_has_applied
-- Returns whether a consumer had applied any message before the given time. Ignores inbox entries for discarded or erased messages.

CREATE OR REPLACE FUNCTION inbox_has_applied(its_consumer text, before timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT EXISTS (
    SELECT
    FROM transactional_inbox AS i
    WHERE consumer = its_consumer
      AND created_at < before
      AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter
                      WHERE consumer = its_consumer AND dead_letter_key = 'key:' || i.idempotency_key AND discarded_at IS NOT NULL OFFSET 0))
$$;

-- ==== inbox_has_random_id
-- Returns whether a stored message's event has no event_key, so that it gets another id if it is emitted again.

CREATE OR REPLACE FUNCTION inbox_has_random_id(attributes json)
RETURNS boolean
LANGUAGE sql
IMMUTABLE
RETURN substr(CAST(inbox_event_id(attributes) AS text), 15, 1) = '7' IS TRUE;

-- ==== inbox_is_postponed
-- Returns whether a stored message's retry is scheduled further ahead than any backoff allows, which means that the clock was wrong.

CREATE OR REPLACE FUNCTION inbox_is_postponed(due_at timestamptz)
RETURNS boolean
LANGUAGE sql
STABLE
RETURN due_at > now() + interval '70 minutes' AND due_at < 'infinity';

-- ==== inbox_key_parts
-- Returns a consumer's recorded setting twinbox.consume.key, or the default if none or several are recorded.

CREATE OR REPLACE FUNCTION inbox_key_parts(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(
    (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = its_consumer HAVING count(*) = 1),
    'attributes.outbox_id')
$$;

-- ==== inbox_knows
-- Returns whether a consumer has received a message.

-- A waived call does not count, because an operator can waive (skip) a call before its message arrives.
CREATE OR REPLACE FUNCTION inbox_knows(its_consumer text, its_key text)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
      OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key)
      OR EXISTS (SELECT FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND NOT waived)
      OR EXISTS (SELECT FROM transactional_inbox_failure WHERE consumer = its_consumer AND idempotency_key = its_key)
$$;

-- ==== inbox_message_key
-- Computes a message's message key, or returns NULL if it has none. The parameter "parts" is the setting twinbox.consume.key without spaces.

CREATE OR REPLACE FUNCTION inbox_message_key(parts text, payload bytea, attributes json, message_id text)
RETURNS text
LANGUAGE plpgsql
STABLE
AS $$
DECLARE
  part    text;
  name    text;
  field   json;
  value   text;
  escaped text[] := '{}';
  list    text;
BEGIN
  FOREACH part IN ARRAY string_to_array(parts, ',') LOOP
    IF part LIKE 'payload.%' THEN
      field := CAST(convert_from(payload, 'UTF8') AS json);
      FOREACH name IN ARRAY (string_to_array(part, '.'))[2:] LOOP
        field := field -> name;
      END LOOP;
      value := CASE WHEN json_typeof(field) IN ('string', 'number', 'boolean') THEN field #>> '{}' END;
    ELSE
      value := CASE part WHEN 'message-id' THEN message_id ELSE attributes ->> substr(part, length('attributes.') + 1) END;
    END IF;
    IF value IS NULL OR value !~ '\S' THEN
      RETURN NULL;
    ELSIF part = parts THEN
      RETURN CASE WHEN octet_length(value) <= 512 THEN value END;
    END IF;
    escaped := escaped || (
      SELECT string_agg(CASE WHEN c ~ '[-A-Za-z0-9._~/]' THEN c
                             ELSE regexp_replace(upper(encode(convert_to(c, 'UTF8'), 'hex')), '..', '%\&', 'g') END, '' ORDER BY n)
      FROM string_to_table(value, NULL) WITH ORDINALITY AS characters (c, n));
  END LOOP;
  list := array_to_string(escaped, ':');
  RETURN CASE WHEN length(list) <= 200 THEN list ELSE encode(sha256(convert_to(list, 'UTF8')), 'hex') END;
EXCEPTION WHEN data_exception THEN
  -- A payload that is not valid JSON has no message key.
  RETURN NULL;
END
$$;

-- ==== inbox_messages_of
-- Returns each event's message key and stored message for one consumer, with NULL for whatever is unknown.

CREATE OR REPLACE FUNCTION inbox_messages_of(its_consumer text, key_parts text, events uuid[])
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
  -- Also search the stored messages by event id, because a message may have an unexpected message key, or none.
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

-- ==== inbox_next_attempt
-- Returns the time of a failed message's next attempt. The delay is randomised, and grows fourfold with each failure, up to about 5 minutes.

CREATE OR REPLACE FUNCTION inbox_next_attempt(failures int)
RETURNS timestamptz
LANGUAGE sql
AS $$
  SELECT now() + (0.5 + random()) * interval '250 milliseconds' * least(4 ^ least(failures - 1, 6), 1200)
$$;

-- ==== inbox_next_step
-- Returns a text that tells an operator what happens next to a stored message, or how to repair it.

CREATE OR REPLACE FUNCTION inbox_next_step(state text, call_state text, replay boolean, key text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT CASE
    WHEN call_state = 'in flight' OR call_state ~ 'partly done|in doubt' AND NOT replay THEN next_step
    WHEN state = 'held back' THEN 'waits for an earlier message of the same ordering key'
    WHEN replay OR state = 'due' THEN 'will be tried again at once'
    WHEN state = 'retrying' AND call_state LIKE 'unknown%'
      THEN 'failed, will be tried again with the same key. If its call was made, you can run call-answer'
    WHEN state = 'retrying' THEN 'failed, will be tried again'
    WHEN key IS NULL THEN 'dead letter without a key. Run inbox-assign-key and inbox-replay or, if its event is applied, inbox-discard'
    ELSE coalesce(next_step, 'dead letter. Run inbox-replay or inbox-discard')
  END
  FROM (SELECT min(next_step) FROM call_rule WHERE call_rule.state = call_state) AS rule (next_step)
$$;

-- ==== inbox_not_received
-- Estimates each consumer's backlog, which the database does not know, by checking which of the topic's newest 1,000 events have arrived. It looks
-- back two nights, after which `reconcile` has reported what is lost.

CREATE OR REPLACE FUNCTION inbox_not_received(topic text, consumers text[])
RETURNS TABLE (consumer text, events bigint, since timestamptz)
LANGUAGE sql
STABLE
AS $$
  WITH recent AS MATERIALIZED (
    SELECT CAST(id AS text) AS key, (SELECT done_at FROM pubsub_outbox_done WHERE id = o.id AND message_id IS NOT NULL)
    FROM pubsub_outbox AS o
    WHERE topic_name = topic AND created_at > now() - interval '50 hours'
    ORDER BY created_at DESC
    LIMIT 1000
  ),
  expecting AS MATERIALIZED (
    -- Leave out events from before the consumer began, and those that an operator has accepted as lost.
    SELECT consumer, greatest(began_at, 'epoch', (SELECT CASE WHEN accepted_at IS NOT NULL THEN checked_at - interval '15 minutes' END
                                                  FROM reconcile_result WHERE consumer = c.consumer AND name = '' ORDER BY checked_at DESC LIMIT 1)) AS start
    FROM transactional_inbox_consumer AS c
    WHERE consumer = ANY (consumers) AND receives_all
  )
  SELECT consumer, count(*), min(done_at) FROM expecting, recent WHERE done_at >= start AND NOT inbox_knows(consumer, key) GROUP BY consumer
$$;

-- ==== inbox_note_failure

CREATE OR REPLACE FUNCTION inbox_note_failure()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  new.error_kind := twinbox_error_kind(new.reason);
  IF old.failures = 0 AND new.failures > 0 AND old.due_at < 'infinity' THEN
    new.stuck_since := now();
  END IF;
  RETURN new;
END
$$;

-- ==== inbox_pass_on_doubt
-- A trigger that marks the events that a handler emits as possible duplicates, if the handler may already have emitted them before a restore.
-- It fires when a stored message is deleted, just before its handler runs. pubsub_outbox_enqueue reads the mark from the variable twinbox.doubt.

CREATE OR REPLACE FUNCTION inbox_pass_on_doubt()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  since CONSTANT timestamptz := inbox_doubt_since(old.consumer, old.attributes, coalesce(old.published_at, old.last_dead_at));
  due   timestamptz;
  ends  timestamptz;
  doubt jsonb;
BEGIN
  IF since IS NULL THEN
    RETURN NULL;
  END IF;
  due := least(old.published_at, inbox_time(old.attributes, 'outbox_created_at'), now(),
               (SELECT created_at FROM pubsub_outbox WHERE id = inbox_event_id(old.attributes)));
  -- For a limited period after a restore, the events that handlers emit are marked as possible duplicates. If this message's call is known to have
  -- been made, its handler may have run before, so start that period no earlier than the message's due time.
  ends := inbox_doubt_ends(greatest(since, CASE WHEN old.call_was_found THEN due END), old.attributes);
  IF due > ends THEN
    RETURN NULL;
  END IF;
  -- The handler's events count as possible duplicates only until the time "ends". If this message was stuck for over a day, its events are late too,
  -- so postpone "ends" to still cover them.
  ends := ends + greatest(now() - greatest(due, inbox_doubt_until(old.consumer)) - interval '1 day', '0');
  doubt := outbox_doubt(since);
  IF ends > inbox_doubt_ends(since, '{}') THEN
    doubt := doubt || jsonb_build_object('outbox_doubt_ends', outbox_doubt(ends) -> 'outbox_doubt');
  END IF;
  PERFORM set_config('twinbox.doubt', CAST(doubt AS text), true);
  RETURN NULL;
END
$$;

-- ==== inbox_remove_content
-- Removes the payloads, attributes, ordering keys, responses and errors of stored messages, and returns the number of messages.

CREATE OR REPLACE FUNCTION inbox_remove_content(ids bigint[])
RETURNS bigint
LANGUAGE sql
AS $$
  WITH erased AS (
    UPDATE transactional_inbox_dead_letter
    SET payload = '', attributes = '{}', ordering_key = NULL, reason = 'erased', erased_at = now()
    WHERE id = ANY (ids)
    RETURNING consumer, idempotency_key
  ),
  response AS (
    DELETE FROM transactional_inbox_call WHERE (consumer, idempotency_key) IN (SELECT * FROM erased)
  ),
  error AS (
    DELETE FROM transactional_inbox_failure WHERE (consumer, idempotency_key) IN (SELECT * FROM erased)
  )
  SELECT count(*) FROM erased
$$;

-- ==== inbox_replay
-- Asks a consumer to apply dead letters again. Skips those whose call is in doubt, and those without a key; see inbox_assign_key.

CREATE OR REPLACE FUNCTION inbox_replay(ids bigint[], reason text)
RETURNS bigint LANGUAGE sql SECURITY DEFINER SET search_path FROM CURRENT
AS $$ SELECT call_decide('replay:id', ids, reason) $$;

-- ==== inbox_replay_kind
-- Returns whether a replay selects its messages by an error that a restore has written, by id, or in another way. The view call_rule uses this to
-- decide whether messages that the restore has blocked may be replayed. Do not reword the pattern's phrases (see ErrorProtocolTest).

-- Match only phrases that are specific to restore errors, so that an operator's filter for another error cannot unblock restored messages.
CREATE OR REPLACE FUNCTION inbox_replay_kind(error_like text, has_ids boolean)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN error_like ~* '^%?(restored|recent|event_key|overtaken)[.%]?$|restored\. |is recent|have been made|no event_key|another id|overtaken it|dead event' THEN 'replay:error'
            WHEN has_ids THEN 'replay:id' ELSE 'replay' END;

-- ==== inbox_restore
-- Saves events from the outbox as stored messages of a consumer, except those that the consumer has already applied or stored.

-- The statement forces an index lookup for each event, because PostgreSQL might otherwise read all of the consumer's rows for each batch.
CREATE OR REPLACE FUNCTION inbox_restore(its_consumer text, events jsonb, reason text)
RETURNS bigint
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET enable_sort TO off
SET jit TO off
AS $$
  WITH lost AS (
    SELECT e.*
    FROM jsonb_to_recordset(events) AS e (
      seq bigint, key text, payload text, attributes json, ordering_key text, message_id text, created_at timestamptz, problem text)
    WHERE NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0)
  ),
  stored AS (
    INSERT INTO transactional_inbox_dead_letter
      (consumer, idempotency_key, message_id, payload, attributes, ordering_key, published_at, reason, attempts, due_at)
    SELECT its_consumer, key, message_id, decode(payload, 'base64'), attributes, ordering_key, created_at,
           coalesce(problem, 'Restored from the outbox'), 0,
           CASE
             WHEN problem IS NOT NULL THEN 'infinity'
             WHEN ordering_key IS NULL THEN now()
             WHEN seq = min(seq) OVER (PARTITION BY ordering_key)
                  AND ordering_key IS DISTINCT FROM (
                    SELECT earlier.ordering_key
                    FROM transactional_inbox_dead_letter AS earlier
                    WHERE earlier.consumer = its_consumer
                      AND earlier.ordering_key >= lost.ordering_key
                      AND earlier.discarded_at IS NULL
                    ORDER BY earlier.ordering_key
                    LIMIT 1) THEN now()
           END
    FROM lost
    ORDER BY seq
    ON CONFLICT ON CONSTRAINT transactional_inbox_dead_letter_once DO NOTHING
    RETURNING coalesce(idempotency_key, CAST(id AS text)) AS name
  )
  SELECT twinbox_audit_add('inbox_restore', reason, array_agg(name))
  FROM stored
$$;

-- ==== inbox_spell
-- Adds the prefix "stored:" to each id of a stored message that could be mistaken for a message key or an event key.

CREATE OR REPLACE FUNCTION inbox_spell(topic text, source text, its_consumer text, key_parts text, names text[])
RETURNS text[]
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT array_agg(CASE WHEN name IN (SELECT given FROM twinbox_readings(topic, source, its_consumer, key_parts, names) WHERE is_ambiguous AND kind = 'stored')
                        THEN 'stored:' || name ELSE name END ORDER BY n)
  FROM unnest(names) WITH ORDINALITY AS given (name, n)
$$;

-- ==== inbox_store_history
-- Gives a consumer a topic's past events, as stored messages. Also records which events must be applied without calling the external service.
-- Messages that the consumer has already received or tried to apply stay unchanged.

CREATE OR REPLACE FUNCTION inbox_store_history(its_consumer text, events jsonb, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
DECLARE
  stored  CONSTANT bigint := inbox_restore(its_consumer, jsonb_path_query_array(events, '$[*] ? (@.message_id != null)'), reason);
  waive   text[];
  unwaive text[];
BEGIN
  SELECT array_agg(e.key) FILTER (WHERE e.waived AND c.consumer IS NULL),
         array_agg(e.key) FILTER (WHERE NOT e.waived AND c.waived AND c.open_calls = 0 AND c.answer IS NULL)
  INTO waive, unwaive
  FROM jsonb_to_recordset(events) AS e (key text, attributes json, message_id text, waived boolean)
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || e.key OFFSET 0) AS l ON true
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0) AS c ON true
  WHERE e.key IS NOT NULL
    AND e.waived IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = e.key OFFSET 0)
    AND (l.id IS NULL
         OR e.message_id IS NOT NULL AND l.reason LIKE 'Restored%' AND l.attempts + l.failures = 0
            -- Compare the event ids too, so that another event with the same message key cannot change whether this message's call is skipped.
            AND inbox_event_id(l.attributes) IS NOT DISTINCT FROM inbox_event_id(e.attributes));

  INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, waived)
  SELECT its_consumer, unnest(waive), 0, true
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING;

  DELETE FROM transactional_inbox_call
  WHERE consumer = its_consumer
    AND idempotency_key = ANY (unwaive)
    AND open_calls = 0;

  PERFORM twinbox_audit_add('inbox_waive_calls', reason, waive), twinbox_audit_add('inbox_unwaive_calls', reason, unwaive);
  RETURN stored;
END
$$;

-- ==== inbox_take
-- Claims the stored messages that are due or marked for replay. Also returns the later messages with the same ordering keys.
-- A claim holds no lock. It counts an attempt and postpones the message by a minute or two, so a message that keeps crashing its process eventually
-- becomes a dead letter.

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

-- ==== inbox_time
-- Returns the timestamp in a stored message's attribute, or NULL if the attribute is missing. An invalid timestamp counts as 1970.

CREATE OR REPLACE FUNCTION inbox_time(attributes json, name text)
RETURNS timestamptz
LANGUAGE plpgsql
STABLE
AS $$
BEGIN
  IF strpos(CAST(attributes AS text), name) = 0 THEN
    RETURN NULL;
  END IF;
  BEGIN
    RETURN greatest(CAST(attributes ->> name AS timestamptz), CASE WHEN attributes ->> name IS NOT NULL THEN timestamptz 'epoch' END);
  EXCEPTION WHEN data_exception THEN
    RETURN 'epoch';
  END;
END
$$;

-- ==== inbox_wake_next
-- A trigger that makes the next message of an ordering key due when the previous message has been applied or discarded.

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
