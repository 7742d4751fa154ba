-- A bulk load may set session_replication_role to replica, which turns triggers off. An event that it emits must still be queued.
-- Rows that are only copied, by a restore or by logical replication, must not.

CREATE FUNCTION twinbox_lock_with_retries(lock_statement text)
RETURNS void
LANGUAGE plpgsql
-- Three such waits end before PostgreSQL looks for a deadlock, and fails a service's transaction.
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

COMMENT ON FUNCTION twinbox_lock_with_retries IS 'For migrations. Tries LOCK statements again and again, because services queue up behind one that waits.';

SELECT twinbox_lock_with_retries('LOCK pubsub_outbox IN SHARE ROW EXCLUSIVE MODE');

CREATE TRIGGER pubsub_outbox_enqueue_in_replica_role
  AFTER INSERT ON pubsub_outbox
  REFERENCING NEW TABLE AS inserted
  FOR EACH STATEMENT
  WHEN (current_setting('twinbox.emitting', true) = 'on')
  EXECUTE FUNCTION pubsub_outbox_enqueue();

ALTER TABLE pubsub_outbox ENABLE REPLICA TRIGGER pubsub_outbox_enqueue_in_replica_role;

-- As in V1, but for that trigger. R__roles.sql sets its final search path.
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

  -- The event is known. If its payload has changed, that is reported but not sent.
  INSERT INTO produce_changed AS changed (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT event_id, topic, source, event_key, known.hash, substr(sha256(payload), 1, 16)
  FROM (SELECT payload_hash AS hash FROM pubsub_outbox WHERE id = event_id
        UNION ALL
        SELECT payload_hash FROM pubsub_outbox_done WHERE id = event_id
        LIMIT 1) AS known
  WHERE known.hash <> substr(sha256(payload), 1, 16)
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, last_seen_at = now(), times_seen = changed.times_seen + 1;
  IF FOUND THEN
    RAISE WARNING 'Event % is known with another payload. The new one is not sent.', event_id
      USING HINT = 'To send a correction, use a new event_key. produce_changed lists this event.';
  END IF;
  RETURN event_id;
END
$$;
