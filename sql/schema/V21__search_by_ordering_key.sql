-- Lets the operation search find the events of an ordering key. Services would wait while the index of a large table is built, so that
-- is left to docs/upgrade.md.
DO $$
BEGIN
  IF pg_relation_size('pubsub_outbox') < 200e6 THEN
    PERFORM twinbox_lock_with_retries('LOCK pubsub_outbox IN SHARE MODE');
    CREATE INDEX IF NOT EXISTS pubsub_outbox_by_ordering_key ON pubsub_outbox (ordering_key) WHERE ordering_key IS NOT NULL;
  END IF;
END
$$;
