-- A new address of the database causes a hold, a moved schedule raises an alarm, and a reverted rename emits nothing again.

SELECT twinbox_lock_with_retries('LOCK twinbox_database IN ACCESS EXCLUSIVE MODE');

ALTER TABLE twinbox_database ADD addresses text[] NOT NULL DEFAULT '{}';

COMMENT ON COLUMN twinbox_database.addresses IS 'The hosts, ports and database names at which serve has reached this database.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION outbox_report_reuse(
  event_id uuid, topic text, its_source text, its_key text, its_payload bytea, due_at timestamptz, is_later boolean, is_in_doubt boolean)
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
    PERFORM outbox_compare_payload(event_id, topic, its_source, its_key, its_payload);
  END IF;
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
  -- During a dry run of a handler (the command `rehearse`), the setting twinbox.rehearsal changes the event id. Otherwise, the dry run would not
  -- show events that have already been scheduled, because they would count as duplicates.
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
    -- In a serializable transaction, skip the duplicate check, as reading pubsub_outbox causes serialization failures. outbox_move_due checks
    -- later.
    IF current_setting('transaction_isolation') = 'serializable' OR NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = event_id) THEN
      RETURN event_id;
    END IF;
    DELETE FROM pubsub_outbox_scheduled WHERE id = event_id;
  END IF;

  first_due_at := (SELECT first.due_at FROM pubsub_outbox_scheduled AS first WHERE id = event_id);
  PERFORM outbox_report_reuse(event_id, topic, source, event_key, payload, due_at,
                              is_later => coalesce(abs(extract(EPOCH FROM due_at - first_due_at)) > 86400, due_at > clock_timestamp()),
                              is_in_doubt => doubt <> '{}');
  RETURN event_id;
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
         format('Not emitted, because the event_key already exists with another payload%s: %s%s. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed.',
                CASE WHEN count(refused_due_at) > 0 THEN ', or was scheduled again for another time, or after its event had been cancelled or emitted' END,
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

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
    topic_name, source, unread, CASE WHEN NOT is_same_data THEN '. Only if that name is still in use beside this one, repeat the run after its next run' END)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(topics, event_keys, hashes, watermarks) AS row (topic, key, hash, watermark),
                            produce_known(outbox_event_id(coalesce(nullif(topic, its_topic), topic_name), source, key))
                -- The keys of another source may match by coincidence, and a newer row with another payload may be a correction.
                WHERE known_hash = hash OR known_hash IS NOT NULL AND source = its_source AND (watermark < CAST(unread AS timestamptz)) IS NOT FALSE)
  ORDER BY unread DESC
$$;

COMMENT ON FUNCTION produce_refuse_early_start(text,text,text[],text[],bytea[],timestamp with time zone[]) IS
  'Fails if a run would repeat rows because twinbox.produce.from is too early after a rename or its rollback, and otherwise returns NULL.';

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

COMMENT ON FUNCTION twinbox_check_address(text) IS
  'Records the address at which serve has reached the database. A new address puts the database on hold, because it may be a snapshot, unless another process is running here. Must run before the caller''s first heartbeat.';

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
