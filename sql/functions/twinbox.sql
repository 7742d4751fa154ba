-- The twinbox functions. Edit them here, and generate a migration as CONTRIBUTING.md describes. Twinbox runs only the migrations.
-- sql/schema/R__roles.sql sets who may call each function, and its final search path.

-- ==== twinbox_accept_name
-- Accepts a rename, by recording another allowed value for a setting such as topic.name or twinbox.consumer.

CREATE OR REPLACE FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  copies   bigint := (SELECT count(*) FROM twinbox_copies(its_user, its_value) WHERE its_setting = 'topic.name');
  accepted text[];
  old_name text;
BEGIN
  IF copies > 0 THEN
    RAISE EXCEPTION 'produce has emitted events again under the name %, and % would apply % of them a second time', its_value, its_user, copies
      USING HINT = 'Erase these copies first: see docs/change-a-running-system.md#change-a-name.';
  END IF;
  INSERT INTO twinbox_name
  SELECT its_setting, its_user, its_value
  WHERE EXISTS (SELECT FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
  ON CONFLICT DO NOTHING
  RETURNING ARRAY[format('%s=%s for %s', setting, value, used_by)] INTO accepted;
  IF accepted IS NOT NULL AND its_setting = 'topic.name' THEN
    SELECT value INTO old_name
    FROM twinbox_name
    WHERE setting = its_setting AND used_by = its_user AND value <> its_value AND outbox_count_unpublished(value) > 0;
    IF FOUND THEN
      RAISE EXCEPTION 'The topic % still has scheduled or unpublished events (%), which % would never get under the name %',
        old_name, outbox_count_unpublished(old_name), its_user, its_value
        USING HINT = format('Keep the old name until they are published, or emit them under the new name and discard the old ones. '
                            '`overview --topic=%s` counts them. See docs/change-a-running-system.md#rename-a-topic-that-has-unpublished-events.', old_name);
    END IF;
  ELSIF accepted IS NOT NULL AND its_setting = 'twinbox.consumer' THEN
    -- Link topics that have unpublished events to the consumer's new name. The check for renamed topics above finds them by consumer name, so it
    -- would otherwise miss a topic that is renamed together with its consumer.
    INSERT INTO twinbox_name
    SELECT setting, its_value, value
    FROM twinbox_name
    WHERE setting = 'topic.name'
      AND used_by IN (SELECT value FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
      AND outbox_count_unpublished(value) > 0
    ON CONFLICT DO NOTHING;
  END IF;
  RETURN twinbox_audit_add('accept_name', reason, accepted);
END
$$;

-- ==== twinbox_allow_emit
-- Lets a database user emit, schedule and cancel events without the role twinbox_emit. Call it as the owner of Twinbox's tables.

CREATE OR REPLACE FUNCTION twinbox_allow_emit(grantee text)
RETURNS void
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF NOT has_schema_privilege(grantee, current_schema(), 'USAGE') THEN
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', current_schema(), grantee);
  END IF;
  EXECUTE (SELECT format('GRANT EXECUTE ON FUNCTION %s TO %I', string_agg(CAST(CAST(oid AS regprocedure) AS text), ', '), grantee)
           FROM pg_proc
           WHERE pronamespace = CAST(quote_ident(current_schema()) AS regnamespace) AND proname IN ('outbox_put', 'outbox_schedule', 'outbox_cancel'));
END
$$;

-- ==== twinbox_audit_add
-- Records a repair in the audit trail, and returns the number of ids. Every repair function calls twinbox_audit_add.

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

-- ==== twinbox_audit_describe

CREATE OR REPLACE FUNCTION twinbox_audit_describe()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
DECLARE
  stored CONSTANT text[] := twinbox_audit_stored(new.action, new.ids);
BEGIN
  IF stored <> '{}' THEN
    SELECT string_agg(DISTINCT consumer, ', '), array_remove(array_agg(idempotency_key), NULL), array_agg(consumer ORDER BY n),
           array_agg(CASE WHEN CAST(event AS text) = idempotency_key OR outbox_origin(event) IS NULL THEN coalesce(idempotency_key, 'stored:' || given)
                          ELSE CAST(event AS text) END ORDER BY n)
    INTO new.name, new.keys, new.consumers, new.events
    FROM unnest(stored) WITH ORDINALITY AS list (given, n)
    LEFT JOIN LATERAL (SELECT consumer, idempotency_key, inbox_event_id(attributes) AS event
                       FROM transactional_inbox_dead_letter WHERE id = CAST(substring(given FROM '^[0-9]{1,18}$') AS bigint) OFFSET 0) AS l ON true;
  ELSIF new.action IN ('pause', 'resume', 'retire', 'request_run', 'stop_route', 'start_route') THEN
    new.name := substring(new.ids[1] FROM ' (.*)');
  ELSE
    new.name := coalesce((SELECT topic_name FROM pubsub_outbox WHERE id = twinbox_uuid(new.ids[1])),
                         (SELECT topic_name FROM pubsub_outbox_done WHERE id = twinbox_uuid(new.ids[1])));
  END IF;
  RETURN new;
END
$$;

-- ==== twinbox_audit_stored
-- Returns those ids of an entry in the audit trail that are ids of stored messages. They come first, and the others may be numeric keys.

CREATE OR REPLACE FUNCTION twinbox_audit_stored(action text, ids text[])
RETURNS text[]
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN action IN ('inbox_replay', 'inbox_discard', 'call_answer', 'call_repeat', 'call_never_made', 'call_same_account') THEN ids
            WHEN action = 'inbox_assign_key' THEN ids[1 : 1] ELSE '{}' END;

-- ==== twinbox_begin_restore
-- Records a restore, and marks events that may have been published since the backup as possible duplicates (attribute outbox_doubt).
-- Returns the end of the period whose data was lost, which is "stopped" or, if that is NULL, the current time.
-- Pass "stopped", the time at which the old database was last used, only if the inbox was restored without the outbox.

CREATE OR REPLACE FUNCTION twinbox_begin_restore(its_backup timestamptz, stopped timestamptz)
RETURNS timestamptz
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  -- No data from before intact_until was lost. Add 15 seconds to its_backup, because that is only the time of the last heartbeat before the backup.
  INSERT INTO twinbox_restore (backup, doubt_until, intact_until)
  VALUES (its_backup, coalesce(stopped, now()),
          (SELECT least(held_at, its_backup + interval '15 seconds', (SELECT min(called_at) FROM transactional_inbox_call WHERE open_calls > 0)) FROM twinbox_hold))
  ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  -- An event from the time of an earlier restore keeps that restore's earlier time.
  SET attributes = attributes || outbox_doubt(its_backup) || outbox_add_doubt('{}', created_at)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- Mark discarded events as possible duplicates too, because an operator may have republished them after the backup.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  UPDATE pubsub_outbox_scheduled
  SET attributes = outbox_doubt(its_backup) || attributes
  -- Events scheduled after the inbox was last used may repeat events that the restore erased, so mark them as possible duplicates. For events
  -- scheduled earlier, outbox_scheduled_doubt does this when they fall due.
  WHERE stopped IS NOT NULL AND EXISTS (TABLE twinbox_hold) AND scheduled_at > stopped;
  SELECT coalesce(stopped, now());
$$;

-- ==== twinbox_check_address
-- Records the address at which serve has reached the database. A new address puts the database on hold, because it may be a snapshot, unless
-- another process is running here. Must run before the caller's first heartbeat.

CREATE OR REPLACE FUNCTION twinbox_check_address(its_address text)
RETURNS void
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  known text[];
BEGIN
  INSERT INTO twinbox_database DEFAULT VALUES ON CONFLICT ON CONSTRAINT twinbox_database_pkey DO NOTHING;
  SELECT addresses INTO known FROM twinbox_database FOR UPDATE;
  IF its_address <> ALL (known) THEN
    -- A snapshot has the heartbeats of the original's processes, but they are from before its server started.
    IF known <> '{}' AND NOT EXISTS (SELECT FROM twinbox_process
                                     WHERE beat IS NOT NULL AND seen_at > greatest(pg_postmaster_start_time(), now() - interval '1 minute')) THEN
      PERFORM twinbox_check_database(NULL, NULL, 'copy');
    END IF;
    UPDATE twinbox_database SET addresses = addresses || its_address;
  END IF;
END
$$;

-- ==== twinbox_check_database
-- Puts the database on hold if it seems to have been restored or copied, and returns whether it is on hold. The parameter "finding" says which
-- of the caller's recent writes are missing ('lost work', 'lost heartbeat' or 'lost nothing'). Pass 'operator' to force a hold.

CREATE OR REPLACE FUNCTION twinbox_check_database(its_instance text, its_process uuid, finding text)
RETURNS boolean
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  here  CONSTANT record := twinbox_server();
  seen  CONSTANT timestamptz := (SELECT seen_at FROM twinbox_process WHERE id = its_process);
  known twinbox_database;
  signs text[];
BEGIN
  -- This fails on a half-loaded database dump, because the named primary key is created only after the data is loaded.
  INSERT INTO twinbox_database DEFAULT VALUES ON CONFLICT ON CONSTRAINT twinbox_database_pkey DO NOTHING;
  SELECT * INTO known FROM twinbox_database FOR UPDATE;
  signs := array_remove(ARRAY[
    CASE WHEN its_instance <> known.instance OR here.server <> known.server OR twinbox_tables() <> known.tables THEN 'copy' END,
    CASE WHEN here.timeline <> known.timeline THEN 'timeline' END,
    nullif(finding, 'lost nothing')], NULL);
  IF signs <> '{}' THEN
    -- Estimate the backup's time from this process's last heartbeat in the restored data. Do not rely on active_at, because another process may
    -- have updated it since the restore.
    IF known.held_at IS NULL AND signs <@ ARRAY['lost work', 'lost heartbeat', 'operator'] THEN
      known.active_at := coalesce(seen, CASE WHEN its_process IS NOT NULL AND known.active_at < pg_postmaster_start_time() THEN known.active_at END);
    END IF;
    known.cause := (SELECT sign FROM unnest(ARRAY['lost work', 'copy', 'lost heartbeat', 'operator', 'timeline']) AS sign WHERE sign = ANY (signs || known.cause) LIMIT 1);
    -- Every process that reconnects reports the same restore, so change held_at only if there are signs of a new restore.
    known.held_at := CASE WHEN known.held_at IS NULL OR signs && ARRAY['copy', 'timeline'] THEN now() ELSE known.held_at END;
    known.released := '{}';
  END IF;
  -- Resume work if the suspected restore was only a failover. Both start a new WAL timeline, so rely on a process that was running at the time to
  -- confirm that none of its commits were lost.
  IF known.cause = 'timeline' AND finding = 'lost nothing' AND seen BETWEEN known.active_at - interval '15 seconds' AND known.held_at THEN
    known.held_at := NULL;
    known.cause := NULL;
  END IF;
  UPDATE twinbox_database
  SET (held_at, cause, released, tables, server, timeline) = (known.held_at, known.cause, known.released, twinbox_tables(), here.server, here.timeline),
      -- A restore may have moved the database to another Cloud SQL instance. If the new name is unknown, clear the old one, so that the next
      -- process does not mistake the changed name for a second restore. The same goes for its address.
      instance = coalesce(its_instance, CASE WHEN signs = '{}' OR known.held_at IS NULL THEN instance END),
      addresses = CASE WHEN signs = '{}' OR its_process IS NOT NULL THEN addresses ELSE '{}' END,
      active_at = CASE WHEN known.held_at IS NULL AND its_process IS NOT NULL THEN now() ELSE known.active_at END;
  RETURN known.held_at IS NOT NULL;
END
$$;

-- ==== twinbox_choices
-- Returns a hint that lists the meanings of an ambiguous id, and shows how to write each unambiguously.

CREATE OR REPLACE FUNCTION twinbox_choices(topic text, source text, its_consumer text, key_parts text, id text, read_payloads boolean)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  WITH choice AS (
    SELECT kind, value, min(consumer) AS consumer, min(key) AS key, min(CAST(event AS text)) AS event, count(*) OVER (PARTITION BY kind) AS of_kind,
           count(*) OVER () AS of_all
    FROM twinbox_readings(topic, source, its_consumer, key_parts, ARRAY[id], read_payloads)
    GROUP BY kind, value, CASE kind WHEN 'event' THEN event END
  )
  SELECT 'Write ' || string_agg(
    CASE
      -- An event's id in upper case cannot be mistaken for another event's key that has this id as its text.
      WHEN kind = 'event' AND (of_kind > 1 OR of_all = 1 OR value <> id) THEN CASE event WHEN id THEN upper(event) ELSE event END
      -- An input that starts with a prefix such as "key" could also be a complete key. Suggest the prefix in upper case, which removes the
      -- ambiguity, because prefixes ignore case and keys do not.
      WHEN value <> id THEN upper(kind) || ':' || value
      ELSE kind || ':' || value
    END || ' for ' || CASE
      WHEN kind = 'event' THEN format('the event with the event key %s (%s)', value, concat_ws(', source ', event, (outbox_origin(CAST(event AS uuid))).source))
      WHEN kind = 'key' THEN concat('the message with the key ', value, ' (event ' || event || ')')
      WHEN NOT EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.id = CAST(value AS bigint)) THEN 'a stored message that is gone'
      ELSE format('the stored message of %s (%s)', consumer, concat_ws(', event ', coalesce('key ' || key, 'no key'), nullif(event, key)))
    END, ', or ' ORDER BY kind DESC, value, event) || CASE WHEN bool_and(kind = 'stored') THEN format(', or event:%s or key:%1$s for a key.', id) ELSE '.' END
  FROM choice
$$;

-- ==== twinbox_consumers
-- Lists a topic's known consumers, plus the one given in the parameter "own". The column key_parts is each consumer's setting twinbox.consume.key,
-- or NULL if that is unknown.

CREATE OR REPLACE FUNCTION twinbox_consumers(topic text, own text, own_key_parts text)
RETURNS TABLE (consumer text, key_parts text)
LANGUAGE sql
STABLE
AS $$
  SELECT name,
         CASE WHEN name = own THEN own_key_parts
              ELSE (SELECT min(value) FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = name HAVING count(*) = 1)
         END
  FROM (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' AND topic IN (value, '')
        UNION SELECT r.consumer FROM twinbox_retention AS r WHERE topic IN (topic_name, '')
        UNION SELECT own) AS known (name)
  WHERE name <> ''
$$;

-- ==== twinbox_copies
-- Returns the events that a consumer would apply twice if it switched to new_topic. These are BigQuery events whose payload also appears in a topic
-- that the consumer has read before.

CREATE OR REPLACE FUNCTION twinbox_copies(its_consumer text, new_topic text)
RETURNS SETOF uuid
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  RETURN QUERY
  WITH sent AS NOT MATERIALIZED (
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox JOIN pubsub_outbox_queue USING (seq, topic_name)
    UNION ALL
    SELECT id, topic_name, source, payload_hash FROM pubsub_outbox_done WHERE message_id IS NOT NULL
  ),
  name AS (
    SELECT setting, value FROM twinbox_name WHERE used_by = its_consumer
  ),
  copy AS (
    SELECT id
    FROM sent
    WHERE topic_name = new_topic
      AND source IN (SELECT source FROM produce_watermark)
      AND payload_hash IN (
        SELECT payload_hash FROM sent WHERE topic_name IN (SELECT value FROM name WHERE setting = 'topic.name' AND value <> new_topic))
      -- Report no duplicates if the consumer's message key consists of payload fields, because its inbox then skips them anyway.
      AND NOT EXISTS (SELECT FROM name WHERE setting = 'twinbox.consume.key' AND value ~ '^payload[^,]*(,payload[^,]*)*$')
  )
  SELECT DISTINCT event
  FROM inbox_messages_of(its_consumer, inbox_key_parts(its_consumer), ARRAY(TABLE copy))
  WHERE NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key);
END
$$;

-- ==== twinbox_end_hold
-- Ends the hold that stops work after a database restore, for one consumer or, if its_consumer is NULL, for the whole database. Releasing the last
-- active consumer also releases the whole database. The parameter "began" must be the time when the hold began.

CREATE OR REPLACE FUNCTION twinbox_end_hold(began timestamptz, its_consumer text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
BEGIN
  UPDATE twinbox_database SET released = array_remove(released || its_consumer, NULL) WHERE held_at = began;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'The hold has changed meanwhile, so nothing was done. Run this again';
  END IF;
  UPDATE twinbox_database
  SET held_at = NULL, cause = NULL, released = '{}'
  WHERE its_consumer IS NULL
     OR NOT EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer <> ALL (released) AND (seen_at < active_at - interval '1 minute') IS NOT TRUE);
  RETURN twinbox_audit_add('end_hold', reason, ARRAY[coalesce(its_consumer, 'all')]);
END
$$;

-- ==== twinbox_erase
-- Removes the payload, attributes, ordering key, response and error text of events or stored messages from every table. Their ids are kept, so
-- that an erased message is never applied afterwards.

CREATE OR REPLACE FUNCTION twinbox_erase(its_topic text, its_source text, its_consumer text, key_parts text, ids text[], reason text)
RETURNS TABLE (id text, result text)
LANGUAGE plpgsql
SET search_path FROM CURRENT
-- Force index scans, because the planner's statistics may date from a time when the tables were empty.
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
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

-- ==== twinbox_erase_one
-- Does the work of twinbox_erase for a single id. Returns a summary for the operator, and the erased ids for the audit trail.

CREATE OR REPLACE FUNCTION twinbox_erase_one(its_topic text, its_consumer text, key_parts text, events uuid[], copies jsonb, OUT result text, OUT erased text[])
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
         -- A row with an empty message_id does not count as received. It only marks a message that was erased before it arrived.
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
    -- Record the erased events' ids in the audit trail. `inbox-history` reads them there, so that it does not import erased events.
    erased := CAST(events AS text[])
              || ARRAY(SELECT unnest(coalesce(own_keys, CAST(keyless AS text[]))) EXCEPT SELECT unnest(CAST(events AS text[])));
    result := twinbox_erase_result(its_consumer, key_parts, events, owner IS NOT NULL, received, own_keys);
  END IF;
END
$$;

-- ==== twinbox_erase_plan
-- Returns the events, message keys and stored messages that twinbox_erase has to erase for the given ids.

CREATE OR REPLACE FUNCTION twinbox_erase_plan(its_topic text, its_source text, its_consumer text, own_key_parts text, ids text[])
RETURNS TABLE (given text, name text, events uuid[], copies jsonb)
LANGUAGE sql
STABLE
-- Avoid nested loops, because PostgreSQL cannot estimate how long the list of ids is.
SET enable_nestloop TO off
AS $$
  WITH named AS MATERIALIZED (
    SELECT given, kind, key, stored,
           -- A BigQuery row that `produce` rejected has its own id. Use the event id that the row would get once it is corrected.
           coalesce((SELECT outbox_event_id(topic_name, source, event_key) FROM produce_reject WHERE id = event AND btrim(event_key) <> ''), event) AS event,
           CASE WHEN kind = 'event' AND is_known AND twinbox_uuid(value) IS NULL THEN CAST(event AS text) ELSE given END AS name
    FROM twinbox_resolve(its_topic, its_source, its_consumer, own_key_parts, ids, true)
    WHERE kind <> 'stored' OR (SELECT consumer FROM transactional_inbox_dead_letter WHERE id = stored) = its_consumer
  ),
  -- An event id is unique everywhere, so search all consumers for it. A custom message key may mean something else in another topic, so search
  -- only this topic's consumers for it.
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

-- ==== twinbox_erase_result
-- Returns the text that tells an operator what twinbox_erase has erased, and what may be left.

CREATE OR REPLACE FUNCTION twinbox_erase_result(its_consumer text, key_parts text, events uuid[], in_outbox boolean, received boolean, keys text[])
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT CASE
    WHEN in_outbox AND its_consumer <> '' AND keys IS NULL AND EXISTS (SELECT FROM pubsub_outbox_done WHERE id = ANY (events) AND message_id IS NOT NULL)
      THEN 'erased, but a later delivery would still be applied, because its message key is unknown. If it may still arrive, erase key:KEY too'
    WHEN in_outbox THEN 'erased'
    WHEN received AND events <> '{}'
      THEN format('erased here, but its outbox is in another database. Run erase --ids=%s there', array_to_string(events, ','))
    WHEN received AND key_parts <> 'attributes.outbox_id'
      THEN 'erased here, but no event in this outbox has its key. If an outbox in another database or BigQuery has the event, erase it by its id or event key'
    WHEN received THEN 'erased'
    WHEN key_parts <> 'attributes.outbox_id'
      THEN 'not found; it will not be applied if this is its message key. If the outbox is in another database, erase the event there'
    WHEN events <> '{}' THEN 'not found; it will not be applied if it arrives'
    ELSE 'not found; it will not be applied if this is its message key'
  END
$$;

-- ==== twinbox_error_kind
-- Hashes an error message without its ids and times, so that similar failures fall into one group. The patterns must match the wording of
-- Twinbox's errors (see ErrorProtocolTest).

CREATE OR REPLACE FUNCTION twinbox_error_kind(error text)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
RETURN hashtextextended(coalesce(substring(error FROM '\.yaml:\d+:'), '')
                        || coalesce(substring(error FROM 'answered \d+'), '')
                        || coalesce(substring(error FROM 'postponed, because \S+'), '')
                        || coalesce(substring(error FROM '\(host \S+\)'), '')
                        || left(regexp_replace(left(error, 2000), '[\w-]*\d[\w-]*', '', 'g'), 300), 0);

-- ==== twinbox_event_name
-- Returns the event key and the attribute "type" of an event or a stored message. The type is NULL unless twinbox.shows_attributes is true.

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

-- ==== twinbox_extend_doubt
-- After a restore, new events count as possible duplicates up to the time "until". Moves that time to now plus the margin, and returns it.

CREATE OR REPLACE FUNCTION twinbox_extend_doubt(until timestamptz, margin interval)
RETURNS timestamptz
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  UPDATE twinbox_restore SET doubt_until = clock_timestamp() + margin, with_outbox = true WHERE doubt_until = until RETURNING doubt_until;
$$;

-- ==== twinbox_failure_has
-- Returns whether a row of twinbox_failure has the wanted id, or contains the wanted text in its error or in one of its keys.

CREATE OR REPLACE FUNCTION twinbox_failure_has(part text, id text, key text, ordering_key text, error text, wanted text)
RETURNS boolean
LANGUAGE sql
STABLE
AS $$
  SELECT wanted IN ('stored:' || id, key)
         OR strpos(lower(concat_ws(' ', error COLLATE "default", ordering_key COLLATE "default", CASE WHEN twinbox_uuid(key) IS NULL THEN key COLLATE "default" END,
                                   (twinbox_event_name(twinbox_uuid(id), CASE part WHEN 'inbox' THEN CAST(id AS bigint) END)).event_key)), lower(wanted)) > 0
$$;

-- ==== twinbox_group
-- Returns the members of a group of failures. An id from a listing ends with their number and their highest mark, and selects no later failures.

CREATE OR REPLACE FUNCTION twinbox_group(given text)
RETURNS SETOF twinbox_failure
LANGUAGE sql
STABLE
AS $$
  WITH listed AS (
    SELECT parts[1] AS id, CAST(parts[2] AS bigint) AS members, CAST(CAST('x' || lpad(parts[3], 16, '0') AS bit(64)) AS bigint) AS last_mark
    FROM regexp_match(given, '^(group-[0-9a-f]+)(?:-([0-9]{1,18})-([0-9a-f]{1,15}))?$') AS parts
  ),
  member AS MATERIALIZED (
    SELECT *
    FROM twinbox_failure
    WHERE (SELECT id FROM listed) IS NOT NULL AND group_id = (SELECT id FROM listed) AND (mark <= (SELECT last_mark FROM listed)) IS NOT FALSE
  )
  SELECT *
  FROM member
  -- An older message can join too, for example when its error changes.
  WHERE NOT EXISTS (SELECT FROM listed
                    WHERE CASE WHEN (SELECT count(*) FROM member) > members
                               THEN twinbox_refuse(format('%s has new members since it was listed, so nothing was done. Run failures again.', given)) = 0 END)
$$;

-- ==== twinbox_has_run
-- Returns whether a consumer (side "inbox") or a topic (side "outbox") has run in this database. Looks for its rows, because every Twinbox
-- database has both the inbox and the outbox tables, even if it uses only one side.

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

-- ==== twinbox_held_back_with
-- Returns the ordering keys that hold back a message or an event with the wanted id or text, so that a search finds the failure in its way.

CREATE OR REPLACE FUNCTION twinbox_held_back_with(wanted text)
RETURNS TABLE (part text, name text, ordering_key text)
LANGUAGE sql
STABLE
STRICT
AS $$
  SELECT DISTINCT part, name, ordering_key
  FROM (SELECT 'inbox' AS part, consumer AS name, ordering_key, CAST(id AS text) AS id, idempotency_key AS key
        FROM transactional_inbox_dead_letter
        WHERE due_at IS NULL AND discarded_at IS NULL
        UNION ALL
        SELECT 'outbox', q.topic_name, q.ordering_key, CAST(id AS text), CAST(id AS text)
        FROM pubsub_outbox_queue AS q
        JOIN pubsub_outbox USING (seq)
        WHERE (q.topic_name, q.ordering_key) IN (SELECT topic_name, ordering_key FROM pubsub_outbox_queue WHERE attempts > 0 OR due_at = 'infinity')) AS held
  WHERE NOT starts_with(wanted, 'group-') AND twinbox_failure_has(part, id, key, NULL, NULL, wanted)
$$;

-- ==== twinbox_hold_pause
-- Returns the consumer's pause status, and prevents anyone from resuming the consumer until this transaction ends.

CREATE OR REPLACE FUNCTION twinbox_hold_pause(consumer text)
RETURNS SETOF twinbox_pause_status
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT FROM twinbox_pause WHERE (part, name) = ('consume', consumer) FOR SHARE;
  SELECT * FROM twinbox_pause_status WHERE (part, name) = ('consume', consumer);
$$;

-- ==== twinbox_ids
-- Splits an operator's list of ids, but keeps a line whole if it is a known key. Fails if a key would be split into ids that select something else.
-- A line such as "ACME, Inc." may also be the key of an event that does not exist, so it is a list only if all of its parts are known. For a repair
-- that cannot be undone, the same holds without the space.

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

-- ==== twinbox_is_held
-- Returns whether a consumer must wait because the database was restored. Also detects a restored dump that no process has noticed yet.

CREATE OR REPLACE FUNCTION twinbox_is_held(its_consumer text)
RETURNS boolean
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN EXISTS (SELECT FROM twinbox_database WHERE held_at IS NOT NULL AND its_consumer <> ALL (released) OR tables <> twinbox_tables());
END
$$;

-- ==== twinbox_key_of
-- Returns the event key for an id in the audit trail. Returns the id itself if it is no event's id, or if the key is no longer stored.

CREATE OR REPLACE FUNCTION twinbox_key_of(given text)
RETURNS text
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce((twinbox_event_name(event, NULL)).event_key, (SELECT event_key FROM produce_changed WHERE id = event), given)
  FROM twinbox_uuid(given) AS event
$$;

-- ==== twinbox_lock_with_retries
-- Takes locks for a migration in many short attempts, because a LOCK statement that waits blocks the queries of services behind it.

CREATE OR REPLACE FUNCTION twinbox_lock_with_retries(lock_statement text)
RETURNS void
LANGUAGE plpgsql
-- Keep the total wait below one second, after which PostgreSQL's deadlock check could abort a service's transaction. A migration may wait for three
-- locks, each with this timeout.
SET lock_timeout TO '250ms'
AS $$
DECLARE
  deadline CONSTANT timestamptz := clock_timestamp() + interval '3 minutes';
BEGIN
  LOOP
    BEGIN
      EXECUTE lock_statement;
      RETURN;
    EXCEPTION WHEN lock_not_available THEN
      IF clock_timestamp() > deadline THEN
        RAISE EXCEPTION 'Other transactions have been using the outbox for 3 minutes. End the long ones or stop dispatch, and migrate again.';
      END IF;
    END;
    PERFORM pg_sleep(1);
  END LOOP;
END
$$;

-- ==== twinbox_pause
-- Pauses consume for a consumer, or dispatch or produce for a topic. The reason is the pause's name. An earlier pause stays as it is.

CREATE OR REPLACE FUNCTION twinbox_pause(its_part text, its_name text, why text)
RETURNS SETOF twinbox_pause_status
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  is_new  boolean;
  earlier twinbox_pause;
BEGIN
  INSERT INTO twinbox_pause (part, name, reason)
  VALUES (its_part, its_name, coalesce(btrim(why), ''))
  ON CONFLICT ON CONSTRAINT twinbox_pause_pkey DO NOTHING;
  is_new := FOUND;
  IF NOT is_new THEN
    RAISE WARNING '%', (SELECT format('%s has been paused since %s, by %s: %s', name, date_trunc('second', paused_at), who, reason)
                        FROM twinbox_pause WHERE (part, name) = (its_part, its_name));
    -- Keep both, so that each has to be ended.
    SELECT * INTO earlier FROM twinbox_pause WHERE (part, name) = (its_part, its_name) FOR UPDATE;
    IF NOT FOUND THEN
      RAISE EXCEPTION 'The earlier pause has just ended. Pause again.' USING ERRCODE = 'serialization_failure';
    END IF;
    is_new := NOT twinbox_pauses_of(earlier) @> jsonb_build_array(jsonb_build_object('reason', btrim(why)));
    IF is_new THEN
      PERFORM twinbox_set_pauses(its_part, its_name, twinbox_pauses_of(earlier) || jsonb_build_object(
        'who', concat_ws('/', session_user, nullif(current_setting('application_name'), '')), 'reason', btrim(why)));
    END IF;
  END IF;
  PERFORM twinbox_audit_add('pause', why, CASE WHEN is_new THEN ARRAY[its_part || ' ' || its_name] END);
  -- Cancel waiting requests, because nobody expects a query to run when the pause ends.
  UPDATE twinbox_request
  SET outcome = 'cancelled', summary = 'A pause began before the run, so nothing was run.'
  WHERE CASE its_part WHEN 'produce' THEN starts_with(name, its_name || '/') WHEN 'consume' THEN name = its_name END
    AND run_id IS NULL AND outcome IS NULL AND expires_at > now();
  RETURN QUERY SELECT * FROM twinbox_pause_status WHERE (part, name) = (its_part, its_name);
END
$$;

-- ==== twinbox_pause_name
-- Returns the name of the consumer or topic to pause or resume. Fails for an unknown name, because a misspelled name would pause nothing.

CREATE OR REPLACE FUNCTION twinbox_pause_name(part text, name text, topic text, consumer text)
RETURNS text
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
DECLARE
  own   CONSTANT text := nullif(CASE part WHEN 'consume' THEN consumer ELSE topic END, '');
  known CONSTANT text[] := ARRAY(SELECT c.consumer FROM twinbox_consumers(topic, consumer, NULL) AS c
                                 UNION SELECT p.name FROM twinbox_pause AS p WHERE p.part = 'consume'
                                 ORDER BY 1);
BEGIN
  IF part NOT IN ('consume', 'dispatch', 'produce') THEN
    RAISE EXCEPTION 'The part must be consume, dispatch or produce' USING ERRCODE = 'invalid_parameter_value';
  ELSIF part <> 'consume' AND (own IS NULL OR name <> own) THEN
    RAISE EXCEPTION '% belongs to a topic. Select one with --topic, and leave out --name', part USING ERRCODE = 'invalid_parameter_value';
  ELSIF part = 'consume' AND NOT coalesce(name, own, '') = ANY (known) THEN
    RAISE EXCEPTION '%. Run this in the consumer''s folder, or add --consumer with one of these: %',
      coalesce(name || ' is not known as a consumer of this topic', 'No consumer is selected'), coalesce(nullif(array_to_string(known, ', '), ''), 'none')
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  RETURN coalesce(name, own);
END
$$;

-- ==== twinbox_pauses_of
-- Returns who has paused a consumer or a topic, and why, with an element for each pause.

CREATE OR REPLACE FUNCTION twinbox_pauses_of(p twinbox_pause)
RETURNS jsonb
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(p.pauses, jsonb_build_array(jsonb_build_object('who', p.who, 'reason', p.reason)))
$$;

-- ==== twinbox_plain_keys
-- Returns those listed events whose key can mean nothing else, which saves asking twinbox_readings once for each consumer.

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

-- ==== twinbox_progress
-- Returns how far an event has progressed towards one consumer, with advice if it has failed. The event id, the message key and the id of the
-- stored message may each be NULL.

CREATE OR REPLACE FUNCTION twinbox_progress(event uuid, its_consumer text, its_key text, stored bigint)
RETURNS TABLE (state text, waits_for text, emitted_at timestamptz, applied_at timestamptz, ordering_key text, published_at timestamptz,
               attempts int, last_failed_at timestamptz, next_attempt_at timestamptz, discarded_at timestamptz, call_state text,
               idempotency_key text, error text, repairs text, advice text)
LANGUAGE sql
STABLE
AS $$
  SELECT coalesce(here.state, CASE s.state WHEN 'published' THEN CASE WHEN its_consumer IS NULL OR its_key IS NULL THEN 'published' ELSE 'not received' END END,
                  there.state || ' in the outbox'),
         CASE WHEN here.state = 'held back' THEN
                (SELECT coalesce(l.idempotency_key, CAST(l.id AS text)) FROM transactional_inbox_dead_letter AS l
                 WHERE l.consumer = m.consumer AND l.ordering_key = m.ordering_key AND l.id < m.id AND l.discarded_at IS NULL ORDER BY l.id LIMIT 1)
              WHEN s.state = 'due' THEN
                (SELECT CAST(nullif(o.id, event) AS text) FROM pubsub_outbox_queue AS q JOIN pubsub_outbox AS o USING (seq)
                 WHERE q.topic_name = s.topic_name AND q.ordering_key = s.ordering_key ORDER BY seq LIMIT 1)
         END,
         s.created_at,
         CASE here.state WHEN 'applied' THEN i.created_at END,
         coalesce(s.ordering_key, m.ordering_key),
         coalesce(s.completed_at, m.published_at),
         nullif(coalesce(m.attempts, s.attempts), 0),
         CASE WHEN m.attempts > 0 OR here.state = 'failing' THEN m.last_failed_at END,
         CASE WHEN here.state = 'failing' THEN m.next_attempt_at WHEN s.state = 'waiting' THEN s.due_at END,
         coalesce(m.discarded_at, s.discarded_at),
         m.call_state,
         c.idempotency_key || CASE WHEN c.key_number > 1 THEN '/' || c.key_number ELSE '' END,
         CASE WHEN here.state IS NULL THEN s.last_error WHEN here.state IN ('dead', 'failing', 'discarded') THEN m.last_error END,
         r.repairs, r.advice
  FROM (SELECT) AS one
  LEFT JOIN LATERAL (SELECT * FROM pubsub_outbox_status WHERE id = event OFFSET 0) AS s ON true
  LEFT JOIN inbox_message AS m ON m.id = stored
  LEFT JOIN transactional_inbox AS i ON i.consumer = its_consumer AND i.idempotency_key = its_key
  LEFT JOIN transactional_inbox_call AS c ON c.consumer = its_consumer AND c.idempotency_key = its_key
  CROSS JOIN LATERAL (SELECT CASE m.state WHEN 'retrying' THEN 'failing' WHEN 'due' THEN 'waiting'
                                          ELSE coalesce(m.state, CASE WHEN i.consumer IS NOT NULL THEN 'applied' END) END) AS here (state)
  CROSS JOIN LATERAL (SELECT CASE s.state WHEN 'waiting' THEN 'failing' WHEN 'due' THEN 'waiting' ELSE s.state END) AS there (state)
  CROSS JOIN twinbox_repairs(CASE WHEN here.state IS NULL THEN 'outbox' ELSE 'inbox' END, coalesce(here.state, there.state),
                             (SELECT call.state FROM inbox_call AS call WHERE id = stored), its_key IS NOT NULL) AS r
$$;

-- ==== twinbox_read_as_event
-- Finds the events that an operator's input may refer to. Each value is tried as an event id and as an event key.

CREATE OR REPLACE FUNCTION twinbox_read_as_event(topic text, its_source text, its_consumer text, key_parts text, ids text[])
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH spelling AS MATERIALIZED (
    SELECT * FROM twinbox_spellings(ids)
  ),
  -- An event's id is computed from its key and its source. A consumer may not know the source, so try all of the topic's sources.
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

-- ==== twinbox_read_as_message
-- Looks up each id that an operator has typed, both as a message key and as the id of a stored message.

CREATE OR REPLACE FUNCTION twinbox_read_as_message(topic text, its_consumer text, key_parts text, ids text[], read_payloads boolean)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH message AS MATERIALIZED (
    SELECT given, kind, value,
           coalesce(inbox_event_id(l.attributes),
                    CASE WHEN key_parts = 'attributes.outbox_id' OR outbox_origin(twinbox_uuid(m.key)) IS NOT NULL THEN twinbox_uuid(m.key) END) AS event,
           coalesce(l.consumer, its_consumer) AS consumer, m.key, coalesce(l.id, number) AS stored,
           -- Treat a number as a stored message's id even if that message has been deleted. Otherwise, running a command with --ids=7 twice could
           -- affect an unrelated message whose message key is "7".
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

-- ==== twinbox_read_in_any_source
-- Finds a topic's events by their event keys, whatever their source, and even if their keys are no longer stored.

CREATE OR REPLACE FUNCTION twinbox_read_in_any_source(topic text, its_consumer text, key_parts text, ids text[])
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE sql
STABLE
AS $$
  WITH spelling AS MATERIALIZED (
    SELECT given, value FROM twinbox_spellings(ids) WHERE kind = 'event' AND given !~ '^group-[0-9a-f]{1,12}(-[0-9]+-[0-9a-f]+)?$'
  ),
  source AS (
    SELECT topic_name, source FROM pubsub_outbox_source WHERE topic_name = topic
    UNION
    SELECT topic_name, source
    FROM (SELECT topic_name, source, event_key FROM pubsub_outbox UNION ALL SELECT topic_name, source, event_key FROM pubsub_outbox_scheduled) AS each
    WHERE event_key IS NOT NULL AND left(event_key, 100) COLLATE "C" = ANY (ARRAY(SELECT left(value, 100) FROM spelling))
    OFFSET 0
  ),
  found AS MATERIALIZED (
    SELECT given, value, event
    FROM spelling, source, outbox_event_id(topic, source, value) AS event
    WHERE EXISTS (TABLE spelling) AND topic_name = topic AND outbox_origin(event) IS NOT NULL
  )
  SELECT given, 'event', value, event, its_consumer, key, stored, true
  FROM found
  LEFT JOIN inbox_messages_of(its_consumer, key_parts, ARRAY(SELECT event FROM found)) USING (event)
  -- The operation payload reads an unknown id as the message key of another consumer's stored message, which may be of another event.
  WHERE its_consumer IS NULL OR NOT EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter AS l
    WHERE l.consumer = ANY (ARRAY(SELECT consumer FROM twinbox_consumers(topic, '', NULL))) AND dead_letter_key = 'key:' || given AND erased_at IS NULL
      AND (inbox_event_id(attributes) IN (SELECT event FROM found AS same WHERE same.given = found.given)) IS NOT TRUE
    OFFSET 0)
$$;

-- ==== twinbox_readings
-- Returns every message or event that an id typed by an operator could mean. For example, 7 could be a stored message's id, a message key or an event
-- key. One match can have several rows, so use is_ambiguous to tell whether an id has several meanings.
-- If its_consumer is NULL, only events are searched. With read_payloads, the topic's payloads are searched for message keys too.
-- An event key is tried in all of the topic's sources, unless a source is given. The setting twinbox.any_source overrides that.

CREATE OR REPLACE FUNCTION twinbox_readings(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean, is_ambiguous boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
-- Avoid nested loops and table scans, because PostgreSQL cannot estimate the number of ids, and its statistics may date from empty tables.
SET enable_nestloop TO off
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  WITH reading AS (
    SELECT * FROM twinbox_read_as_message(topic, its_consumer, key_parts, ids, read_payloads)
    UNION ALL
    SELECT * FROM twinbox_read_as_event(topic, source, its_consumer, key_parts, ids)
  ),
  matched AS MATERIALIZED (
    -- The row that erase leaves for an id that it did not find is no match.
    SELECT given, kind, event FROM reading
    WHERE is_known AND (kind <> 'stored' AND (SELECT message_id = '' AND outbox_origin(event) IS NULL FROM transactional_inbox_dead_letter WHERE id = stored)) IS NOT TRUE
  ),
  further AS MATERIALIZED (
    SELECT *
    FROM twinbox_read_in_any_source(topic, its_consumer, key_parts, ARRAY(
      SELECT unnest(ids) WHERE coalesce(CAST(nullif(current_setting('twinbox.any_source', true), '') AS boolean), source = '', true))) AS f
    WHERE NOT EXISTS (SELECT FROM matched AS m WHERE (m.given, m.kind, m.event) = (f.given, f.kind, f.event))
  ),
  known AS (
    SELECT *
    FROM reading
    -- erase also accepts the custom message key of a message that has not arrived, so that remains a possible meaning.
    WHERE CASE WHEN given NOT IN (SELECT given FROM further EXCEPT SELECT given FROM matched) THEN is_known
               ELSE read_payloads AND kind = 'key' AND given !~* '^event:' AND consumer <> '' AND key_parts <> 'attributes.outbox_id' END
    UNION ALL
    TABLE further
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
    UNION
    -- A plain number never selects a stored message, because it may be the key of an event that does not exist.
    SELECT given FROM known GROUP BY given HAVING bool_and(kind = 'stored' AND value = given)
    UNION
    -- While the list of sources is incomplete, another event may have had the key.
    SELECT given FROM further WHERE EXISTS (SELECT FROM pubsub_outbox_source WHERE topic_name = '' AND pubsub_outbox_source.source = '')
  ),
  -- For an id that was not found, guess from its prefix or format what kind of id it is.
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

-- ==== twinbox_refuse
-- Raises an error with the given message, which a plain SQL statement cannot do.

CREATE OR REPLACE FUNCTION twinbox_refuse(message text)
RETURNS bigint
LANGUAGE plpgsql
AS $$
BEGIN
  RAISE EXCEPTION '%', message;
END
$$;

-- ==== twinbox_repairs
-- Returns the repairs that are safe for a failure, with the usual repair first, and advice on how to choose.

CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected these events too often. Fix the cause, and then replay the events.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected these events. They are retried automatically, so fix the cause. Discard them only if they must never be published.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'These messages arrived without a message key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'The calls of these messages may have been made. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (5, state = 'failing' AND call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'The calls of these messages had no effect, and are retried automatically. If the service gave a reason, the operation payload shows it. A replay retries the calls now, unless their host is paused. To end such a pause early, restart consume. If the service repeats an old error for the idempotency key, use a new one.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'These messages have failed too often. Fix the handler or its data, and then replay the messages.'),
    (8, true, 'inbox-replay, inbox-discard', 'These messages are retried automatically, with a growing backoff. A replay retries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;

-- ==== twinbox_report_routes
-- Records which routes of a process somebody has stopped through JMX, and adds each change to the audit trail.

CREATE OR REPLACE FUNCTION twinbox_report_routes(its_process uuid, stopped text[], login text)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO twinbox_audit (who, action, reason, ids)
  SELECT session_user || '/' || login, CASE WHEN route = ANY (stopped) THEN 'stop_route' ELSE 'start_route' END,
         'Through Hawtio or JMX, in the process ' || process, ARRAY[route || ' ' || name]
  FROM twinbox_process, unnest(stopped || stopped_routes) AS route
  WHERE id = its_process AND (route = ANY (stopped)) <> (route = ANY (stopped_routes));

  UPDATE twinbox_process
  SET stopped_routes = stopped, stopped_at = CASE WHEN stopped <> '{}' THEN coalesce(stopped_at, now()) END
  WHERE id = its_process AND stopped_routes <> stopped;
$$;

-- ==== twinbox_request_run
-- Asks a running service to run produce or reconcile for a topic, a consumer or a query (TOPIC/SOURCE). Returns the names that it will run for.

CREATE OR REPLACE FUNCTION twinbox_request_run(its_job text, its_name text, reason text)
RETURNS text
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  names  CONSTANT text[] := ARRAY(SELECT DISTINCT name FROM twinbox_served WHERE job = its_job AND its_name IN (topic, name) ORDER BY 1);
  -- These queries and consumers of the topic run elsewhere, or not at all.
  others CONSTANT text[] := ARRAY(SELECT name FROM twinbox_part
                                  WHERE NOT is_retired AND name NOT IN (SELECT name FROM twinbox_served WHERE job IN (its_job, part))
                                    AND (part = 'produce' AND starts_with(name, its_name || '/')
                                         OR its_job = 'reconcile' AND name IN (SELECT used_by FROM twinbox_name WHERE (setting, value) = ('topic.name', its_name))));
  paused CONSTANT text := min(p.part || ' of ' || p.name) FROM twinbox_pause AS p, unnest(names) AS asked
                          WHERE (p.part, p.name) IN (('consume', asked), ('produce', substring(asked FROM '^[^/]*(?=/)')));
BEGIN
  IF its_job NOT IN ('produce', 'reconcile') THEN
    RAISE EXCEPTION 'The job must be produce or reconcile.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF coalesce(its_name, '') = '' THEN
    RAISE EXCEPTION 'Nothing is selected. Add --topic or --consumer.' USING ERRCODE = 'invalid_parameter_value';
  ELSIF twinbox_is_held('') THEN
    RAISE EXCEPTION 'The database is on hold, so the service takes no request. The command restore says what to do.';
  ELSIF names = '{}' THEN
    RAISE EXCEPTION 'No running service would run % for %. %', its_job, its_name,
      coalesce('It runs that for ' || (SELECT string_agg(name, ', ' ORDER BY name) FROM twinbox_served WHERE job = its_job) || '.',
               format('Start twinbox serve, and check its --without. Without serve, use the command %s.', its_job));
  ELSIF its_job = 'produce' AND cardinality(names || others) > 1 THEN
    RAISE EXCEPTION 'The topic has several queries. Add --name=%.', array_to_string(names, ' or --name=') USING ERRCODE = 'invalid_parameter_value';
  ELSIF paused IS NOT NULL THEN
    RAISE EXCEPTION '% is paused. Ask again after it has been resumed.', paused;
  END IF;
  PERFORM twinbox_audit_add('request_run', reason, ARRAY[its_job || ' ' || its_name]);
  INSERT INTO twinbox_request (audit_id, job, name, outcome, summary)
  SELECT currval(pg_get_serial_sequence('twinbox_audit', 'id')), its_job, *
  FROM (SELECT unnest(names), NULL, NULL UNION ALL SELECT unnest(others), 'not final', 'No running service has this folder, so it was not checked.') AS asked;
  RETURN array_to_string(names, ', ');
END
$$;

-- ==== twinbox_resolve
-- Looks up the event or message for each id that an operator has entered. Fails if an id matches unrelated events or messages.

CREATE OR REPLACE FUNCTION twinbox_resolve(topic text, source text, its_consumer text, key_parts text, ids text[], read_payloads boolean DEFAULT false)
RETURNS TABLE (given text, kind text, value text, event uuid, consumer text, key text, stored bigint, is_known boolean)
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
SECURITY DEFINER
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

-- ==== twinbox_resume
-- Ends the pause whose reason is its_pause, or begins with that and a colon. If its_pause is NULL, it ends a single pause, and refuses several.
-- Returns 0 if there was none.

CREATE OR REPLACE FUNCTION twinbox_resume(its_part text, its_name text, its_pause text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  all_pauses CONSTANT jsonb := (SELECT twinbox_pauses_of(p) FROM twinbox_pause AS p WHERE (part, name) = (its_part, its_name) FOR UPDATE);
  others     CONSTANT jsonb := (SELECT jsonb_agg(one) FROM jsonb_array_elements(all_pauses) AS one
                                WHERE btrim(its_pause) NOT IN (one ->> 'reason', split_part(one ->> 'reason', ': ', 1)));
  listed     CONSTANT text := (SELECT string_agg(format('%L by %s', one ->> 'reason', one ->> 'who'), ', ') FROM jsonb_array_elements(coalesce(others, all_pauses)) AS one);
BEGIN
  IF its_pause IS NULL AND jsonb_array_length(all_pauses) > 1 THEN
    RAISE EXCEPTION '% has several pauses, so nothing was done: %. Name yours by its reason, with --pause.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others = all_pauses AND NOT EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND btrim(its_pause) IN (reason, split_part(reason, ': ', 1))) THEN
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

-- ==== twinbox_resume
-- Ends a single pause, and refuses several.

CREATE OR REPLACE FUNCTION twinbox_resume(its_part text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  SELECT twinbox_resume(its_part, its_name, NULL, why)
$$;

-- ==== twinbox_retire
-- Stops watching a consumer, or a query named TOPIC/SOURCE, until it runs again. Inbox keys, names and watermarks stay, so a return repeats nothing.

CREATE OR REPLACE FUNCTION twinbox_retire(its_name text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  it       record;
  obstacle text;
BEGIN
  SELECT * INTO it FROM twinbox_part WHERE name = its_name ORDER BY is_retired, seen_at NULLS FIRST;
  IF NOT FOUND AND its_name NOT IN (SELECT name FROM twinbox_retirement) THEN
    RAISE EXCEPTION 'This database knows no consumer or query named %. It knows: %', its_name,
      (SELECT coalesce(string_agg(name, ', ' ORDER BY name), 'none') FROM twinbox_part WHERE NOT is_retired) USING ERRCODE = 'invalid_parameter_value';
  END IF;
  obstacle := CASE
    WHEN it.seen_at > now() - interval '2 minutes'
      THEN 'it has been running in the last two minutes. Remove its folder from the deployment, wait, and try again'
    WHEN EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_name AND discarded_at IS NULL)
      THEN 'it has stored messages. Deploy it again until it has applied them. Only if they must never be applied, give them up with inbox-discard --ids=all:stored --consumer=' || its_name
    WHEN EXISTS (SELECT FROM transactional_inbox_call AS c WHERE consumer = its_name AND NOT waived AND (open_calls > 0 OR answer IS NOT NULL OR partly_done)
                   AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_name AND idempotency_key = c.idempotency_key))
      THEN 'it has begun calls whose messages are not applied. Deploy it again until it has finished them. If its subscription is gone, reconcile says how to deliver them again'
    WHEN EXISTS (SELECT FROM reconcile_status() AS s JOIN reconcile_open AS o ON o.id = s.verdict WHERE s.consumer = its_name)
      THEN 'reconcile has found a difference or a fault that is still open. The command overview says how to repair or accept it'
    WHEN EXISTS (SELECT FROM twinbox_pause WHERE part = 'consume' AND name = its_name)
      THEN 'it is paused. If the reason for the pause no longer holds, run resume'
  END;
  IF obstacle IS NOT NULL THEN
    RAISE EXCEPTION '% cannot be retired, because %.', its_name, obstacle;
  ELSIF it.is_retired IS NOT FALSE THEN
    RETURN 0;
  END IF;

  WITH maintained AS (DELETE FROM twinbox_retention WHERE consumer = its_name RETURNING retention)
  INSERT INTO twinbox_retirement (part, name, retention)
  SELECT it.part, its_name, coalesce(max(retention), '31 days') FROM maintained
  ON CONFLICT ON CONSTRAINT twinbox_retirement_pkey DO UPDATE SET retired_at = now(), retention = excluded.retention;

  INSERT INTO reconcile_pair (consumer, name, removed_at)
  SELECT consumer, name, now() FROM reconcile_status() WHERE consumer = its_name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey DO UPDATE SET removed_at = now();

  -- Without its schedule's row, a query that returns waits for its next scheduled time.
  DELETE FROM twinbox_tick WHERE its_name = CASE job WHEN 'produce' THEN name || '/' || source ELSE name END;
  PERFORM produce_clear_rejects(topic_name, source, why) FROM produce_reject WHERE topic_name || '/' || source = its_name GROUP BY topic_name, source;
  RETURN twinbox_audit_add('retire', why, ARRAY[it.part || ' ' || its_name]);
END
$$;

-- ==== twinbox_server
-- Returns the PostgreSQL server's system identifier and WAL timeline. Each is NULL if a managed service denies access to it.

CREATE OR REPLACE FUNCTION twinbox_server(OUT server text, OUT timeline text)
LANGUAGE plpgsql
AS $$
BEGIN
  BEGIN
    server := (pg_control_system()).system_identifier;
  EXCEPTION WHEN OTHERS THEN
  END;
  -- Read the timeline from the WAL file's name, because pg_control_checkpoint() lags after a promotion.
  timeline := left(pg_walfile_name(pg_current_wal_lsn()), 8);
EXCEPTION WHEN OTHERS THEN
END
$$;

-- ==== twinbox_set_pauses
-- Replaces the pauses of a consumer or a topic that stays paused.

CREATE OR REPLACE FUNCTION twinbox_set_pauses(its_part text, its_name text, its_pauses jsonb)
RETURNS void
LANGUAGE sql
AS $$
  UPDATE twinbox_pause
  SET pauses = its_pauses, who = its_pauses #>> '{0,who}',
      reason = (SELECT string_agg(CASE WHEN n > 1 THEN format('also by %s: ', one ->> 'who') ELSE '' END || (one ->> 'reason'), '; ' ORDER BY n)
                FROM jsonb_array_elements(its_pauses) WITH ORDINALITY AS each (one, n))
  WHERE (part, name) = (its_part, its_name)
$$;

-- ==== twinbox_spell_keys
-- Returns what a listing shows for each event key, so that every command selects the listed event: the key, the key with a prefix, or the event's
-- id. Each of the ids is that of an event or a stored message.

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

-- ==== twinbox_spellings
-- Lists what each id typed by an operator could refer to, which is a stored message, a message key or an event. Also recognises a prefix that
-- names the kind of id.

CREATE OR REPLACE FUNCTION twinbox_spellings(ids text[])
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

-- ==== twinbox_split
-- Splits a list of ids at commas and line breaks. Ids that Twinbox has made may also be separated by spaces or semicolons, and numbers may have quotes
-- or brackets. If there are no ids, as in ",", it returns the text itself, because callers treat an empty result as "select everything".

CREATE OR REPLACE FUNCTION twinbox_split(ids text)
RETURNS SETOF text
LANGUAGE sql
IMMUTABLE
STRICT
AS $$
  SELECT unnest(coalesce(array_agg(id ORDER BY n, m), ARRAY[ids]))
  FROM (VALUES ('[\s\u00a0\u202f;''"\u2018-\u201d(){}]', '(?:[0-9a-f-]{36}|group-[0-9a-f-]+|(?:stored|event|key):[0-9a-f-]+)')) AS pattern (gap, own),
       regexp_split_to_table(btrim(ids, E' \t\r'), '\s*[,\n]\s*') WITH ORDINALITY AS pieces (piece, n),
       unnest(CASE WHEN piece ~* format('^%1$s*(?:%2$s(?:%1$s+%2$s)*|[0-9a-f-]*)%1$s*$', gap, own) THEN regexp_split_to_array(piece, gap) ELSE ARRAY[piece] END)
         WITH ORDINALITY AS parts (id, m)
  WHERE id <> ''
$$;

-- ==== twinbox_swap_dry_run
-- Returns what this user's last dry run of a command has shown within a day, or NULL. Remembers the given repair instead, unless that is NULL.

CREATE OR REPLACE FUNCTION twinbox_swap_dry_run(its_command text, its_repair text)
RETURNS text
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  hash    CONSTANT bytea := sha256(convert_to(session_user || '/' || its_command, 'UTF8'));
  earlier text;
BEGIN
  DELETE FROM twinbox_dry_run WHERE command IN (SELECT command FROM twinbox_dry_run WHERE at < now() - interval '1 day' FOR UPDATE SKIP LOCKED);
  DELETE FROM twinbox_dry_run WHERE command = hash RETURNING repair INTO earlier;
  INSERT INTO twinbox_dry_run (command, repair) SELECT hash, its_repair WHERE its_repair IS NOT NULL ON CONFLICT DO NOTHING;
  RETURN earlier;
END
$$;

-- ==== twinbox_tables
-- Returns the OIDs of the database and its inbox table. Restoring a dump changes them, which reveals the restore.

CREATE OR REPLACE FUNCTION twinbox_tables()
RETURNS text
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN (SELECT oid || '/' || CAST(to_regclass('transactional_inbox') AS oid) FROM pg_database WHERE datname = current_database());
END
$$;

-- ==== twinbox_text
-- Returns a payload as text or, if it is not UTF-8, in hexadecimal.

CREATE OR REPLACE FUNCTION twinbox_text(payload bytea)
RETURNS text
LANGUAGE plpgsql
STABLE
AS $$
BEGIN
  RETURN convert_from(payload, 'UTF8');
EXCEPTION WHEN data_exception THEN
  RETURN '\x' || encode(payload, 'hex');
END
$$;

-- ==== twinbox_topics
-- Returns the topics that have events, a query or a consumer in this database.

CREATE OR REPLACE FUNCTION twinbox_topics()
RETURNS SETOF text
LANGUAGE sql
STABLE
ROWS 10
AS $$
  WITH RECURSIVE emitted (topic) AS (
    SELECT '' COLLATE "C"
    UNION ALL
    -- Jump to the next topic name, which takes one lookup in each index instead of a scan of all events.
    SELECT least((SELECT min(topic_name) FROM pubsub_outbox WHERE topic_name > topic), (SELECT min(topic_name) FROM pubsub_outbox_scheduled WHERE topic_name > topic))
    FROM emitted
    WHERE topic IS NOT NULL
  )
  SELECT topic FROM emitted WHERE topic <> ''
  UNION SELECT topic_name FROM produce_watermark
  UNION SELECT topic_name FROM twinbox_retention
  UNION SELECT value FROM twinbox_name WHERE setting = 'topic.name'
$$;

-- ==== twinbox_use_names
-- Detects a renamed topic, source or consumer. Returns the given names that differ from those in the database. If none differs, records the names.

CREATE OR REPLACE FUNCTION twinbox_use_names(settings text[], users text[], names text[])
RETURNS TABLE (setting text, used_by text, value text, known text)
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  WITH given AS (
    SELECT * FROM unnest(settings, users, names) AS given (setting, used_by, value) WHERE value <> ''
  ),
  changed AS (
    SELECT given.setting, given.used_by, given.value, string_agg(known.value, ' or ' ORDER BY known.value)
    FROM given
    JOIN twinbox_name AS known USING (setting, used_by)
    GROUP BY 1, 2, 3
    HAVING bool_and(known.value <> given.value)
  ),
  recorded AS (
    INSERT INTO twinbox_name SELECT * FROM given WHERE NOT EXISTS (TABLE changed) ON CONFLICT DO NOTHING
  )
  TABLE changed
$$;

-- ==== twinbox_uuid
-- Converts a text to a UUID, or returns NULL if the text is not a UUID.

CREATE OR REPLACE FUNCTION twinbox_uuid(id text)
RETURNS uuid
LANGUAGE sql
IMMUTABLE
RETURN CASE WHEN length(id) = 36 AND id ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN CAST(id AS uuid) END;

-- ==== twinbox_versions
-- Locks what a repair would change, and returns a hash of each part's state. A commit changes only the parts whose hash is that of the dry run.
-- An automatic retry that fails in the same way leaves the hash as it is, unless the operator says that no attempt has had an effect.

CREATE OR REPLACE FUNCTION twinbox_versions(action text, ids text[])
RETURNS text[]
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
SECURITY DEFINER
AS $$
  SELECT call_lock(ARRAY(SELECT CAST(substring(unnest(ids) FROM '^stored:([0-9]{1,18})$') AS bigint)));
  SELECT FROM twinbox_pause WHERE action = 'resume' AND part || ' ' || name = ANY (ids) FOR UPDATE;
  SELECT FROM produce_changed WHERE action = 'accept_changed' AND id = ANY (ARRAY(SELECT twinbox_uuid(unnest(ids)))) ORDER BY id FOR UPDATE;
  SELECT FROM twinbox_receive_status WHERE action = 'accept_refused' AND 'webhooks of ' || topic_name = ANY (ids) FOR UPDATE;
  SELECT array_agg(left(md5(concat(CASE
    WHEN action = 'accept_refused' THEN (SELECT concat(unusable, ' ', extract(EPOCH FROM refusing_since)) FROM twinbox_receive_status WHERE 'webhooks of ' || topic_name = given)
    WHEN action = 'resume' THEN (SELECT concat(id, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
    WHEN action IN ('produce_allow', 'produce_set_watermark') THEN (SELECT CAST(max(id) AS text) FROM twinbox_audit AS a WHERE a.action = twinbox_versions.action)
    WHEN action = 'accept_changed' THEN (SELECT CAST(payload_hash AS text) FROM produce_changed WHERE id = twinbox_uuid(given))
    WHEN action = 'produce_clear_rejects' THEN (SELECT string_agg(concat(id, reason), '' ORDER BY id) FROM produce_reject
                                                WHERE twinbox_uuid(given) IN (id, outbox_event_id(topic_name, source, event_key)))
    WHEN action = 'erase' THEN (SELECT string_agg(CAST(ROW(key_number, open_calls > 0, answer) AS text), '' ORDER BY consumer) FROM transactional_inbox_call
                                WHERE consumer = ANY (ARRAY(SELECT consumer FROM transactional_inbox_consumer)) AND idempotency_key = given)
    WHEN action LIKE 'outbox%' THEN (SELECT replace(state, 'waiting', 'due') FROM pubsub_outbox_status WHERE id = twinbox_uuid(given))
    ELSE (SELECT CAST(ROW(l.idempotency_key, l.discarded_at, l.replay, l.error_kind, CASE l.due_at WHEN 'infinity' THEN l.last_dead_at END,
                          (SELECT call_state FROM transactional_inbox_call_state WHERE id = l.id),
                          c.key_number, c.answer, CASE action WHEN 'call_never_made' THEN c.open_calls END) AS text)
          FROM transactional_inbox_dead_letter AS l
          LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
          WHERE l.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint))
  END)), 12) ORDER BY n)
  FROM unnest(ids) WITH ORDINALITY AS list (given, n)
$$;
