-- Services' tests run TRUNCATE pubsub_outbox CASCADE. Since V22 dropped the foreign key, that left the queue full of events that are gone.

CREATE FUNCTION pubsub_outbox_empty_queue()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  -- Not TRUNCATE, which fails if the statement has named the queue, too.
  DELETE FROM pubsub_outbox_queue;
  RETURN NULL;
END
$$;

DELETE FROM pubsub_outbox_queue AS q WHERE NOT EXISTS (SELECT FROM pubsub_outbox WHERE seq = q.seq);

SELECT twinbox_lock_with_retries('LOCK pubsub_outbox IN SHARE ROW EXCLUSIVE MODE');

CREATE TRIGGER pubsub_outbox_empty_queue
  AFTER TRUNCATE ON pubsub_outbox
  FOR EACH STATEMENT
  EXECUTE FUNCTION pubsub_outbox_empty_queue();

-- Test frameworks often set session_replication_role, to get past foreign keys.
ALTER TABLE pubsub_outbox ENABLE ALWAYS TRIGGER pubsub_outbox_empty_queue;
