-- The consumers' tables have no constraint, so that only Twinbox keeps an order from being booked twice.
CREATE TABLE booking (order_id int, origin text, ordered_at timestamptz, amount numeric);
CREATE TABLE payment (order_id int, charge text);

-- Commands have the rights of a maintain pod.
CREATE ROLE operator LOGIN PASSWORD 'operator' IN ROLE twinbox_maintain;
GRANT SELECT ON booking, payment TO operator;
GRANT USAGE ON SCHEMA simulation TO operator;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA simulation TO operator;

-- While it has a row, the handlers fail for odd orders. It belongs to their code, so no restore touches it.
CREATE TABLE simulation.faulty_handler (consumer text);
CREATE TABLE simulation.receipt_delay (delay interval);
CREATE TABLE simulation.reminder (days int, position int);
CREATE FUNCTION simulation.handle(its_consumer text, order_id int) RETURNS int LANGUAGE plpgsql
AS $$
BEGIN
  IF order_id % 2 = 1 AND EXISTS (SELECT FROM simulation.faulty_handler WHERE consumer = its_consumer) THEN
    RAISE EXCEPTION 'The handler has a mistake';
  END IF;
  RETURN order_id;
END
$$;

CREATE TABLE simulation.backup (name text, statement text);

CREATE VIEW simulation.tables AS
SELECT CAST(c.oid AS regclass) AS name, string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS columns
FROM pg_class AS c
JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
WHERE relnamespace = CAST('public' AS regnamespace) AND relkind = 'r' AND relname <> 'twinbox_schema_history'
GROUP BY c.oid;

CREATE PROCEDURE simulation.back_up(its_name text) LANGUAGE plpgsql
AS $$
DECLARE
  each record;
  rows text;
BEGIN
  DELETE FROM simulation.backup WHERE name = its_name;
  FOR each IN TABLE simulation.tables LOOP
    EXECUTE format('SELECT array_agg(t) FROM %s AS t', each.name) INTO rows;
    INSERT INTO simulation.backup
    SELECT its_name, format('INSERT INTO %1$s (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM unnest(CAST(%3$L AS %1$s[]))', each.name, each.columns, rows)
    WHERE rows IS NOT NULL;
  END LOOP;
  INSERT INTO simulation.backup
  SELECT its_name, format('SELECT setval(%L, %s, %L)', sequencename, coalesce(last_value, 1), last_value IS NOT NULL)
  FROM pg_sequences
  WHERE schemaname = 'public';
END
$$;

CREATE PROCEDURE simulation.restore(its_name text) LANGUAGE plpgsql
SET session_replication_role TO replica
AS $$
DECLARE
  each text;
BEGIN
  EXECUTE (SELECT 'TRUNCATE ' || string_agg(CAST(name AS text), ', ') FROM simulation.tables WHERE pg_relation_size(name) > 0 OR name = CAST('booking' AS regclass));
  FOR each IN SELECT statement FROM simulation.backup WHERE name = its_name LOOP
    EXECUTE each;
  END LOOP;
  PERFORM setval('simulation.started', pg_sequence_last_value('simulation.millis'));
END
$$;

-- New statistics would change plans, and with them the order of rows, at times that no seed decides.
DO $$
DECLARE
  each regclass;
BEGIN
  FOR each IN SELECT name FROM simulation.tables LOOP
    EXECUTE format('ALTER TABLE %s SET (autovacuum_enabled = off)', each);
  END LOOP;
END
$$;

-- Messages that are due at the same time are taken in the order of their rows on disk, which no seed decides either.
DO $$
DECLARE
  definition CONSTANT text := pg_get_functiondef(CAST('inbox_take' AS regproc));
  by_time    CONSTANT text := 'ORDER BY CASE WHEN replay THEN ''-infinity'' ELSE due_at END';
BEGIN
  ASSERT strpos(definition, by_time) > 0, 'inbox_take has another ORDER BY';
  EXECUTE replace(definition, by_time, by_time || ', id');
END
$$;

CALL simulation.back_up('empty');
