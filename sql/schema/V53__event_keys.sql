-- The outbox keeps event keys, so that operators can see them and search for their beginning. No table is rewritten.
SELECT twinbox_lock_with_retries('LOCK pubsub_outbox_scheduled, pubsub_outbox');

ALTER TABLE pubsub_outbox
  ADD COLUMN event_key text,
  ADD COLUMN is_cancelled boolean NOT NULL DEFAULT false;

COMMENT ON COLUMN pubsub_outbox.event_key IS 'NULL if the event has no key, or if 0.8.0 or earlier has stored it. Only the id makes an event unique.';
COMMENT ON COLUMN pubsub_outbox.is_cancelled IS 'Set by outbox_cancel. Such a row is never published. It occupies the id, so that no concurrent transaction can emit the event.';

-- Services would wait while the index of a large table is built, so that is left to docs/upgrade.md. A whole key may not fit into an index.
DO $$
DECLARE
  name       text;
  definition text;
BEGIN
  FOREACH name IN ARRAY ARRAY['pubsub_outbox', 'pubsub_outbox_scheduled'] LOOP
    definition := format('%1$s_by_event_key ON %1$s (left(event_key, 100) COLLATE "C") WHERE event_key IS NOT NULL', name);
    IF pg_relation_size(name) < 100e6 THEN
      EXECUTE 'CREATE INDEX ' || definition;
    ELSE
      RAISE WARNING 'The command search is slow until you run: CREATE INDEX CONCURRENTLY %', definition;
    END IF;
  END LOOP;
END
$$;
