-- Creates the temporary functions and views with which handlers are tested. They disappear when the test's transaction is rolled back.

-- Returns a payload as text if it is valid UTF-8, and otherwise in PostgreSQL's hex format.
CREATE FUNCTION pg_temp.readable_payload(payload bytea)
RETURNS text
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN convert_from(payload, 'UTF8');
EXCEPTION WHEN character_not_in_repertoire THEN
  RETURN '\x' || encode(payload, 'hex');
END
$$;

-- The view emitted_events shows the events in the outbox, with their payloads as text.
CREATE TEMPORARY VIEW emitted_events AS
SELECT topic_name, pg_temp.readable_payload(payload) AS payload, attributes, ordering_key, id, source, event_key, xmin
FROM pubsub_outbox
WHERE NOT is_cancelled;

CREATE TEMPORARY VIEW pubsub_outbox_cancelled AS
SELECT topic_name, event_key, source, xmin
FROM pubsub_outbox
WHERE is_cancelled;

CREATE TEMPORARY VIEW scheduled_events AS
SELECT topic_name, event_key, pg_temp.readable_payload(payload) AS payload, due_at - scheduled_at AS delay, due_at, attributes, ordering_key, id, source, xmin
FROM pubsub_outbox_scheduled;

-- Runs an SQL script inside the test's transaction. Restores search_path afterwards if the script has cleared it, as pg_dump's scripts do.
-- The script runs in a function so that it cannot commit.
CREATE FUNCTION pg_temp.run(statements text)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  path text := current_setting('search_path');
BEGIN
  EXECUTE regexp_replace(statements, '^\\(un)?restrict .*$', '', 'gn');
  IF current_setting('search_path') = '' THEN
    PERFORM set_config('search_path', path, true);
  END IF;
END
$$;

-- Resolves a table name. For the outbox and the scheduled events, returns the view that shows their payloads as text.
CREATE FUNCTION pg_temp.readable(name text)
RETURNS regclass
LANGUAGE sql
AS $$
  SELECT CASE CAST(name AS regclass)
           WHEN CAST('pubsub_outbox' AS regclass) THEN 'emitted_events'
           WHEN CAST('pubsub_outbox_scheduled' AS regclass) THEN 'scheduled_events'
           ELSE CAST(name AS regclass)
         END
$$;

-- Inserts a JSON object into a table as a row. Omitted columns get their defaults.
CREATE FUNCTION pg_temp.insert_row(name text, content json)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  columns text := (SELECT string_agg(quote_ident(key), ', ') FROM json_object_keys(content) AS key);
BEGIN
  -- Insert a scheduled event through outbox_schedule, which computes the id that the test has left out.
  IF name = 'pubsub_outbox_scheduled' AND content -> 'id' IS NULL THEN
    PERFORM pg_temp.comparable_row(name, content),
            outbox_schedule(topic_name, coalesce(payload, '{}'), attributes, ordering_key, event_key, coalesce(source, 'service'),
                            coalesce(due_at, now() + coalesce(delay, '1 day')))
    FROM json_populate_record(CAST(NULL AS scheduled_events), content);
    RETURN;
  END IF;
  EXECUTE format('INSERT INTO %1$s (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM json_populate_record(CAST(NULL AS %1$s), $1)',
                 CAST(name AS regclass), columns)
  USING content;
END
$$;

-- Returns the rows of a table that this transaction or its savepoints have written, which are the rows whose xmin is still in progress.
-- A view has no xmin, so all its rows count.
CREATE FUNCTION pg_temp.written_rows(name text)
RETURNS SETOF json
LANGUAGE plpgsql
AS $$
BEGIN
  IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = pg_temp.readable(name) AND attname = 'xmin') THEN
    RETURN QUERY EXECUTE format('SELECT to_json(w.*) FROM %s AS w', pg_temp.readable(name));
    RETURN;
  END IF;
  RETURN QUERY EXECUTE format(
    $sql$
      SELECT to_json(w.*)
      FROM %s AS w
      WHERE CASE WHEN age(xmin) BETWEEN -1000000 AND 0 THEN
              pg_xact_status(CAST(CAST(CAST(CAST(pg_current_xact_id() AS text) AS bigint) - age(xmin) AS text) AS xid8)) = 'in progress'
            END
    $sql$,
    pg_temp.readable(name));
END
$$;
