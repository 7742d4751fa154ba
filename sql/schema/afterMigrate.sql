-- Advances each sequence past the highest id in use. Logical replication copies rows but not sequences, so in a database that was moved that
-- way, new rows would otherwise get ids that are already taken.
DO $$
DECLARE
  table_name text;
  id         text;
  sequence   text;
  next_id    bigint;
BEGIN
  FOR table_name, id IN
    SELECT c.relname, a.attname
    FROM pg_class AS c
    JOIN pg_attribute AS a ON a.attrelid = c.oid AND a.attidentity <> ''
    WHERE c.relnamespace = CAST(quote_ident(current_schema()) AS regnamespace)
      AND c.relkind = 'r'
      AND c.relname ~ '^(pubsub_outbox|transactional_inbox|twinbox|reconcile_result$)'
  LOOP
    sequence := pg_get_serial_sequence(quote_ident(table_name), id);
    EXECUTE format(
      'SELECT setval(%L, newest) + 1
       FROM (SELECT max(%I) AS newest FROM %I) AS row, %s AS sequence
       WHERE newest >= last_value + CAST(is_called AS int)', sequence, id, table_name, sequence)
    INTO next_id;
    IF next_id IS NOT NULL THEN
      RAISE WARNING 'The sequence of %.% was behind its rows. Its next value is %.', table_name, id, next_id;
    END IF;
  END LOOP;
END
$$;

-- Names the indexes that migrations leave out on a large outbox, where building them would block the applications that emit events.
DO $$
DECLARE
  definition text;
BEGIN
  FOR definition IN
    SELECT format('%s ON %s %s', name, indexed_table, columns)
    FROM (VALUES
      ('pubsub_outbox_by_topic', 'pubsub_outbox', '(topic_name, created_at)'),
      ('pubsub_outbox_by_ordering_key', 'pubsub_outbox', '(ordering_key) WHERE ordering_key IS NOT NULL'),
      ('pubsub_outbox_by_event_key', 'pubsub_outbox', '(left(event_key, 100) COLLATE "C") WHERE event_key IS NOT NULL'),
      ('pubsub_outbox_scheduled_by_event_key', 'pubsub_outbox_scheduled', '(left(event_key, 100) COLLATE "C") WHERE event_key IS NOT NULL')
    ) AS wanted (name, indexed_table, columns)
    WHERE to_regclass(name) IS NULL
  LOOP
    RAISE WARNING 'Retention, listings or search are slow until the tables'' owner runs: CREATE INDEX CONCURRENTLY %;', definition;
  END LOOP;
END
$$;
