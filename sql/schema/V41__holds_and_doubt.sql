-- A database that has gone back in time is held, and calls that may have been made before are in doubt (docs/adr/0011-restores.md).
-- R__roles.sql sets the final search paths.

SELECT twinbox_lock_with_retries(
  'LOCK transactional_inbox_dead_letter, transactional_inbox_call, transactional_inbox_consumer, twinbox_process IN ACCESS EXCLUSIVE MODE');

CREATE TABLE twinbox_database (
  id        boolean NOT NULL DEFAULT true,
  instance  text,
  tables    text,
  server    text,
  timeline  text,
  active_at timestamptz,
  held_at   timestamptz,
  cause     text,
  released  text[] NOT NULL DEFAULT '{}',
  CONSTRAINT twinbox_database_pkey PRIMARY KEY (id),
  CONSTRAINT twinbox_database_one_row CHECK (id)
);

COMMENT ON TABLE twinbox_database IS 'Which database this is, and whether it is held. A backup takes the row along, so a restored copy no longer fits it.';
COMMENT ON COLUMN twinbox_database.active_at IS
  'When consume or dispatch last worked here. It stands still during a hold, so it is then a time just before the backup, or NULL if that is unknown.';
COMMENT ON COLUMN twinbox_database.released IS 'The consumers for which inbox-restore has ended this hold.';

CREATE TABLE twinbox_restore (
  backup      timestamptz NOT NULL,
  doubt_until timestamptz NOT NULL,
  CONSTRAINT twinbox_restore_pkey PRIMARY KEY (doubt_until, backup)
);

COMMENT ON TABLE twinbox_restore IS 'Each restore of this database. An event from before doubt_until may have had effects that the database has lost.';

ALTER TABLE twinbox_process ADD beat bigint;
ALTER TABLE transactional_inbox_call ADD doubt text;
ALTER TABLE transactional_inbox_consumer
  ADD began_at timestamptz, ADD repeat_call interval, ADD route_version text, ADD files_version text, ADD call_changed_at timestamptz;
ALTER TABLE transactional_inbox_consumer ALTER began_at SET DEFAULT now();

COMMENT ON COLUMN twinbox_process.beat IS 'Counts the renewals of this row. NULL if the process ignores a hold.';
COMMENT ON COLUMN transactional_inbox_call.doubt IS
  'Whether the call may have been made before a restore. No request is made until a repair has set it to settled. recent: the service still knows its key. old: its key can be looked up at the service. unclear: it may have had another key, or a waiver.';
COMMENT ON COLUMN transactional_inbox_consumer.began_at IS 'When its first process started. NULL if that was one of 0.6.0 or earlier, before the upgrade.';
COMMENT ON COLUMN transactional_inbox_consumer.repeat_call IS 'Its twinbox.consume.repeat-call, or NULL if it is not known to make calls.';
COMMENT ON COLUMN transactional_inbox_consumer.call_changed_at IS 'Since when it has had this route_version and files_version.';

-- The hold

CREATE VIEW twinbox_hold AS
SELECT held_at, active_at AS backup, cause, released,
       CASE cause
         WHEN 'copy' THEN 'The database is a copy, as after a recovery, a clone, a dump or a move'
         WHEN 'timeline' THEN 'The database has been recovered or has failed over, and no running process has confirmed that it lost nothing'
         WHEN 'lost heartbeat' THEN 'The database has gone back in time: it has lost the heartbeat of a running process'
         WHEN 'lost work' THEN 'The database has gone back in time: it has lost an event or a call of a running process'
         ELSE 'The command restore has begun'
       END AS why,
       'Run restore, which begins with a dry run (docs/restore.md)' AS advice
FROM twinbox_database
WHERE held_at IS NOT NULL;

COMMENT ON VIEW twinbox_hold IS 'Has a row while the database is held: consume and dispatch begin nothing, because they could repeat or skip events.';

CREATE FUNCTION twinbox_tables()
RETURNS text
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN (SELECT oid || '/' || CAST(to_regclass('transactional_inbox') AS oid) FROM pg_database WHERE datname = current_database());
END
$$;

COMMENT ON FUNCTION twinbox_tables IS 'Identifies the database and its tables on this server. A restored dump has others.';

CREATE FUNCTION twinbox_server(OUT server text, OUT timeline text)
LANGUAGE plpgsql
AS $$
BEGIN
  BEGIN
    server := (pg_control_system()).system_identifier;
  EXCEPTION WHEN OTHERS THEN
  END;
  -- pg_control_checkpoint() lags after a promotion.
  timeline := left(pg_walfile_name(pg_current_wal_lsn()), 8);
EXCEPTION WHEN OTHERS THEN
END
$$;

COMMENT ON FUNCTION twinbox_server IS 'Identifies the server and its timeline. Each is NULL if a managed service refuses to tell.';

CREATE FUNCTION twinbox_is_held(its_consumer text)
RETURNS boolean
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN EXISTS (SELECT FROM twinbox_database WHERE held_at IS NOT NULL AND its_consumer <> ALL (released) OR tables <> twinbox_tables());
END
$$;

COMMENT ON FUNCTION twinbox_is_held IS 'Whether a consumer is held, or is about to be, because a dump was restored since the last check.';

CREATE FUNCTION twinbox_check_database(its_instance text, its_process uuid, finding text)
RETURNS boolean
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
DECLARE
  here  CONSTANT record := twinbox_server();
  seen  CONSTANT timestamptz := (SELECT seen_at FROM twinbox_process WHERE id = its_process);
  known twinbox_database;
  signs text[];
BEGIN
  -- The constraint does not exist while a dump is being loaded, so this fails until then.
  INSERT INTO twinbox_database DEFAULT VALUES ON CONFLICT ON CONSTRAINT twinbox_database_pkey DO NOTHING;
  SELECT * INTO known FROM twinbox_database FOR UPDATE;
  signs := array_remove(ARRAY[
    CASE WHEN its_instance <> known.instance OR here.server <> known.server OR twinbox_tables() <> known.tables THEN 'copy' END,
    CASE WHEN here.timeline <> known.timeline THEN 'timeline' END,
    nullif(finding, 'lost nothing')], NULL);
  IF signs <> '{}' THEN
    -- If nothing else had given it away, a new process may have worked here since.
    IF known.held_at IS NULL AND signs <@ ARRAY['lost work', 'lost heartbeat', 'operator'] THEN
      known.active_at := coalesce(seen, CASE WHEN its_process IS NOT NULL AND known.active_at < pg_postmaster_start_time() THEN known.active_at END);
    END IF;
    known.cause := (SELECT sign FROM unnest(ARRAY['lost work', 'copy', 'lost heartbeat', 'operator', 'timeline']) AS sign WHERE sign = ANY (signs || known.cause) LIMIT 1);
    -- Each of the processes reports the same loss.
    known.held_at := CASE WHEN known.held_at IS NULL OR signs && ARRAY['copy', 'timeline'] THEN now() ELSE known.held_at END;
    known.released := '{}';
  END IF;
  -- A process that has worked here until the end has found all its commits, so it was only a failover.
  IF known.cause = 'timeline' AND finding = 'lost nothing' AND seen BETWEEN known.active_at - interval '15 seconds' AND known.held_at THEN
    known.held_at := NULL;
    known.cause := NULL;
  END IF;
  UPDATE twinbox_database
  SET (held_at, cause, released, tables, server, timeline) = (known.held_at, known.cause, known.released, twinbox_tables(), here.server, here.timeline),
      -- Otherwise a new instance that was found by another sign would be held a second time.
      instance = coalesce(its_instance, CASE WHEN signs = '{}' OR known.held_at IS NULL THEN instance END),
      active_at = CASE WHEN known.held_at IS NULL AND its_process IS NOT NULL THEN now() ELSE known.active_at END;
  RETURN known.held_at IS NOT NULL;
END
$$;

COMMENT ON FUNCTION twinbox_check_database IS
  'Holds the database if it is not the recorded one, or if a process that has reconnected has a finding: lost work, lost heartbeat or lost nothing. The finding operator holds it in any case. Returns whether it is held.';

CREATE FUNCTION outbox_doubt(since timestamptz)
RETURNS jsonb
LANGUAGE sql
STABLE
RETURN jsonb_strip_nulls(jsonb_build_object('outbox_doubt', to_char(since AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')));

COMMENT ON FUNCTION outbox_doubt IS 'The attribute of an event that may have been sent before, at this time or later. None for NULL.';

CREATE FUNCTION twinbox_begin_restore(its_backup timestamptz, stopped timestamptz)
RETURNS timestamptz
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  SELECT pg_advisory_xact_lock(hashtextextended('twinbox_restore', 0));
  INSERT INTO twinbox_restore VALUES (its_backup, coalesce(stopped, now())) ON CONFLICT DO NOTHING;
  UPDATE pubsub_outbox
  SET attributes = attributes || outbox_doubt(its_backup)
  WHERE (stopped IS NULL OR EXISTS (TABLE twinbox_hold))
    AND seq IN (SELECT seq FROM pubsub_outbox_queue
                UNION SELECT seq FROM pubsub_outbox WHERE created_at > its_backup
                -- A discarded event may have been republished.
                UNION SELECT seq FROM pubsub_outbox WHERE id IN (SELECT twinbox_uuid(unnest(ids)) FROM twinbox_audit WHERE action = 'outbox_discard'))
    AND attributes ->> 'outbox_doubt' IS NULL;
  SELECT coalesce(stopped, now());
$$;

COMMENT ON FUNCTION twinbox_begin_restore IS
  'Records a restore, and puts in doubt the events of this outbox that may have been published since the backup. stopped says that only an inbox has gone back, and when it was last used. Returns the end of the doubt.';

CREATE FUNCTION twinbox_end_hold(began timestamptz, its_consumer text, reason text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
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

COMMENT ON FUNCTION twinbox_end_hold IS
  'Ends the hold that began at this time, for all or for one consumer. The last of those that ran at the backup or later ends it for all.';

-- Doubt

CREATE FUNCTION inbox_time(attributes json, name text)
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

COMMENT ON FUNCTION inbox_time IS 'The time in an attribute of a stored message, or NULL. One that cannot be read counts as long ago.';

CREATE FUNCTION inbox_doubt_until(its_consumer text)
RETURNS timestamptz
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
BEGIN
  RETURN (SELECT max(doubt_until)
          FROM twinbox_restore
          WHERE NOT EXISTS (SELECT FROM transactional_inbox_consumer WHERE consumer = its_consumer AND began_at > doubt_until + interval '7 days'));
END
$$;

COMMENT ON FUNCTION inbox_doubt_until IS 'Events from before this time are in doubt. NULL if there was no restore, or the consumer began long after it.';

CREATE FUNCTION inbox_doubt_since(its_consumer text, attributes json, published_at timestamptz)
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

COMMENT ON FUNCTION inbox_doubt_since IS
  'The rule of doubt. A message is in doubt if its event is from before the end of a restore, or has the attribute outbox_doubt. Returns the earliest time at which it may have had an effect, or NULL if it is not in doubt.';

CREATE FUNCTION inbox_pass_on_doubt()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
DECLARE
  since CONSTANT timestamptz := inbox_doubt_since(old.consumer, old.attributes, coalesce(old.published_at, old.last_dead_at));
BEGIN
  IF since IS NOT NULL THEN
    PERFORM set_config('twinbox.doubt', CAST(outbox_doubt(since) AS text), true);
  END IF;
  RETURN NULL;
END
$$;

COMMENT ON FUNCTION inbox_pass_on_doubt IS
  'Has pubsub_outbox_enqueue put in doubt what the handler of a message in doubt emits. Such a message is always stored, and its row is deleted just before its handler runs.';

CREATE TRIGGER transactional_inbox_dead_letter_pass_on_doubt AFTER DELETE ON transactional_inbox_dead_letter
FOR EACH ROW EXECUTE FUNCTION inbox_pass_on_doubt();

CREATE FUNCTION inbox_has_random_id(attributes json)
RETURNS boolean
LANGUAGE sql
IMMUTABLE
RETURN substr(CAST(inbox_event_id(attributes) AS text), 15, 1) = '7' IS TRUE;

COMMENT ON FUNCTION inbox_has_random_id IS 'Whether a stored message''s event has no event_key, so that it gets another id if it is emitted again.';

CREATE FUNCTION inbox_doubt_copies(its_consumer text, keys text[], are_fresh boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
-- The statistics may be from a time when the table was empty.
SET enable_seqscan TO off
SET jit TO off
AS $$
  WITH dead AS (
    UPDATE transactional_inbox_dead_letter
    SET due_at = 'infinity',
        attempts = 0,
        failures = 0,
        reason = 'Restored. It has no event_key, so the same event may also come under another id. Discard it if that one has taken effect or will, and otherwise replay it'
    WHERE id = ANY (ARRAY(SELECT (SELECT id FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key)
                          FROM unnest(keys) AS key))
      -- A delivery may have failed while the database was being restored.
      AND (are_fresh OR attempts + failures = 0)
      AND inbox_has_random_id(attributes)
      AND idempotency_key = CAST(inbox_event_id(attributes) AS text)
      AND CASE WHEN are_fresh THEN inbox_doubt_since(consumer, attributes, published_at) ELSE inbox_time(attributes, 'outbox_doubt') END IS NOT NULL
      -- Otherwise the outbox has gone back together with the inbox, and this is the id that counts.
      AND outbox_origin(inbox_event_id(attributes)) IS NULL
    RETURNING id
  )
  SELECT count(*) FROM dead
$$;

COMMENT ON FUNCTION inbox_doubt_copies IS
  'Makes dead letters of those stored messages that may take effect under two ids, because an outbox has lost their event. are_fresh: they are from Pub/Sub, not from an outbox.';

CREATE FUNCTION inbox_has_applied(its_consumer text, before timestamptz)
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

COMMENT ON FUNCTION inbox_has_applied IS 'Whether a consumer had applied a message by this time. The key of an erased event does not count: it may never have arrived.';

CREATE FUNCTION call_doubt_reason(doubt text)
RETURNS text
LANGUAGE sql
IMMUTABLE
RETURN 'Restored. The call ' || CASE doubt
  WHEN 'recent' THEN 'is recent, and may have been made: look at the service'
  WHEN 'old' THEN 'may have been made: look at the service'
  WHEN 'unclear' THEN 'may have been made under another key, or waived: look at the service'
END;

COMMENT ON FUNCTION call_doubt_reason IS 'The error of a message whose call is in doubt, or NULL if it is not.';

CREATE FUNCTION call_doubt(its_consumer text, keys text[], its_repeat_call interval, anew boolean)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
SET enable_seqscan TO off
SET jit TO off
AS $$
  -- Then inbox-history may have waived any of its calls since the backup.
  WITH new_consumer AS MATERIALIZED (
    SELECT
    FROM twinbox_restore
    WHERE doubt_until = inbox_doubt_until(its_consumer)
      AND NOT inbox_has_applied(its_consumer, CASE WHEN anew THEN 'infinity' ELSE doubt_until END)
      AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND anew AND attempts > 0)
  ),
  message AS MATERIALIZED (
    SELECT l.id, key, since, it.route_version, it.files_version,
           CASE
             WHEN inbox_has_random_id(l.attributes) AND inbox_time(l.attributes, 'outbox_doubt') IS NOT NULL THEN 'unclear'
             WHEN EXISTS (TABLE new_consumer) OR l.published_at < it.began_at THEN 'unclear'
             -- A dead letter may have been repeated with a new key, and another route may have sent another key.
             WHEN l.due_at = 'infinity' OR least(since, c.called_at) <= greatest(now() - its_repeat_call, it.call_changed_at) THEN 'old'
             ELSE 'recent'
           END AS doubt
    FROM unnest(keys) AS key
    CROSS JOIN LATERAL (SELECT * FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key OFFSET 0) AS l
    LEFT JOIN LATERAL (SELECT * FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0) AS c ON true
    LEFT JOIN transactional_inbox_consumer AS it ON it.consumer = its_consumer
    CROSS JOIN LATERAL (SELECT coalesce(inbox_doubt_since(its_consumer, l.attributes, at), CASE WHEN anew THEN at END)
                        FROM coalesce(l.published_at, l.last_dead_at) AS at OFFSET 0) AS doubt (since)
    WHERE since IS NOT NULL
      AND (c.doubt IS NULL OR anew AND c.doubt = 'settled')
      AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key OFFSET 0)
      -- 0.3.0 keeps a response among the attributes.
      AND c.answer IS NULL AND strpos(CAST(l.attributes AS text), '"CamelTwinboxAnswer"') = 0
      -- An operator has to decide about this dead letter first. Its call is put in doubt if it is replayed.
      AND (l.due_at = 'infinity' AND l.attempts + l.failures = 0 AND c.consumer IS NULL) IS NOT TRUE
  ),
  doubted AS (
    INSERT INTO transactional_inbox_call AS c (consumer, idempotency_key, called_at, doubt, at_most_once, route_version, files_version)
    SELECT its_consumer, key, since, doubt, its_repeat_call = '0', route_version, files_version
    FROM message
    ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey
    DO UPDATE SET doubt = excluded.doubt,
                  called_at = least(c.called_at, excluded.called_at),
                  open_calls = c.open_calls + 1,
                  -- What was in flight at the time of the backup has ended.
                  running = CASE WHEN anew THEN '{}' ELSE c.running END,
                  at_most_once = c.at_most_once OR excluded.at_most_once
  ),
  dead AS (
    UPDATE transactional_inbox_dead_letter AS l
    SET due_at = 'infinity',
        replay = false,
        last_dead_at = now(),
        reason = call_doubt_reason(message.doubt) || CASE WHEN l.attempts + l.failures > 0 THEN '. Before that: ' || l.reason ELSE '' END
    FROM message
    WHERE l.id = message.id
  )
  SELECT count(*) FROM message
$$;

COMMENT ON FUNCTION call_doubt IS
  'Puts in doubt the calls of those stored messages that are, and makes them dead letters. With anew, as after a restore: of all these messages, and also if they were settled.';

CREATE FUNCTION call_doubt_advice(its_consumer text)
RETURNS text
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT format('Export the calls that the service has carried out since %s to a CSV file with their idempotency keys and responses.',
                outbox_doubt(date_trunc('hour', least(min(called_at), (SELECT max(backup) FROM twinbox_restore WHERE doubt_until > now() - interval '35 days'))
                                                - interval '5 minutes')) ->> 'outbox_doubt')
  FROM transactional_inbox_call
  WHERE consumer = its_consumer AND call_doubt_reason(doubt) IS NOT NULL AND answer IS NULL
$$;

COMMENT ON FUNCTION call_doubt_advice IS 'Says which of the service''s records the command call-settle needs.';

CREATE FUNCTION call_settle(ids bigint[], waive boolean, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH settled AS (
    UPDATE transactional_inbox_call AS c
    SET doubt = 'settled',
        open_calls = 0,
        final_error = NULL,
        waived = waived OR waive
    FROM inbox_message AS m
    WHERE m.id IN (SELECT unnest(ids))
      AND m.state NOT IN ('discarded', 'applied')
      AND m.call_state = 'unknown'
      AND c.consumer = m.consumer
      AND c.idempotency_key = m.key
      AND c.doubt <> 'settled'
      AND NOT c.partly_done
    RETURNING m.id, m.key
  ),
  replayed AS (
    UPDATE transactional_inbox_dead_letter SET replay = true WHERE id IN (SELECT id FROM settled)
  )
  SELECT twinbox_audit_add(CASE WHEN waive THEN 'call_waive' ELSE 'call_make' END, reason, array_agg(key))
  FROM settled
$$;

COMMENT ON FUNCTION call_settle IS
  'Applies stored messages whose calls are in doubt, and were not made: with their call or, with waive, without. A call keeps its key, and a waiver that it has.';

-- As in V38, but it ends a doubt.
CREATE OR REPLACE FUNCTION call_repeat(ids bigint[], never_made boolean, reason text)
RETURNS bigint
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  -- While the calls are locked, none of them begins. The next statement sees those that have begun.
  SELECT
  FROM transactional_inbox_dead_letter AS l
  JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
  WHERE l.id = ANY (ids)
  FOR UPDATE;

  WITH repeated AS (
    UPDATE transactional_inbox_call AS c
    SET key_number = key_number + 1,
        open_calls = 0,
        final_error = NULL,
        doubt = CASE WHEN doubt IS NOT NULL THEN 'settled' END
    FROM inbox_message AS m
    WHERE m.id = ANY (ids)
      AND m.state NOT IN ('discarded', 'applied')
      AND m.call_state = CASE WHEN never_made THEN 'unknown' ELSE 'not carried out' END
      AND c.consumer = m.consumer
      AND c.idempotency_key = m.key
      AND NOT c.partly_done
    RETURNING m.id
  ),
  replayed AS (
    UPDATE transactional_inbox_dead_letter
    SET replay = true
    WHERE id IN (SELECT id FROM repeated)
    RETURNING id
  )
  SELECT twinbox_audit_add(CASE WHEN never_made THEN 'call_never_made' ELSE 'call_repeat' END, reason, array_agg(CAST(id AS text)))
  FROM replayed
$$;

-- As in V4, but it ends the doubt about a recent call.
CREATE OR REPLACE FUNCTION inbox_replay(ids bigint[], reason text)
RETURNS bigint
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  WITH requested AS (
    UPDATE transactional_inbox_dead_letter
    SET replay = true
    WHERE id = ANY (ids)
      AND discarded_at IS NULL
      AND idempotency_key IS NOT NULL
    RETURNING id, consumer, idempotency_key
  ),
  released AS (
    UPDATE transactional_inbox_call
    SET doubt = 'settled'
    WHERE (consumer, idempotency_key) IN (SELECT consumer, idempotency_key FROM requested)
      AND doubt = 'recent'
  )
  SELECT twinbox_audit_add('inbox_replay', reason, array_agg(CAST(id AS text)))
  FROM requested
$$;

-- As in V25, but for doubt.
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
  FROM inserted;
  RETURN NULL;
END
$$;
