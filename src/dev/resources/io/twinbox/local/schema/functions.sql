-- Creates the extra functions that tests need in a throwaway database. Runs after sql/commands/test/functions.sql.

-- Returns the rows that a test's expectations are compared with. In a throwaway database, these are all rows of the table,
-- because only business-tables.sql and the test itself have written to it.
CREATE OR REPLACE FUNCTION pg_temp.written_rows(name text)
RETURNS SETOF json
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN QUERY EXECUTE format('SELECT to_json(w.*) FROM %s AS w', pg_temp.readable(name));
END
$$;

-- Returns the statement that puts all sequences back to where they are now, which a rollback does not do.
CREATE FUNCTION pg_temp.restore_sequences()
RETURNS text
LANGUAGE plpgsql
AS $$
DECLARE
  sequence oid;
  state    text;
  states   text[] := ARRAY['(NULL, NULL, NULL)'];
BEGIN
  FOR sequence IN
    SELECT oid FROM pg_class
    WHERE CASE WHEN relkind = 'S' AND relpersistence <> 't' THEN has_sequence_privilege(oid, 'UPDATE') END
  LOOP
    EXECUTE format('SELECT format(''(%s, %%s, %%L)'', last_value, is_called) FROM %s', sequence, CAST(sequence AS regclass)) INTO state;
    states := states || state;
  END LOOP;
  RETURN format('SELECT count(setval(CAST(id AS oid), CAST(value AS bigint), CAST(is_called AS boolean))) FROM (VALUES %s) AS s (id, value, is_called)',
                array_to_string(states, ', '));
END
$$
