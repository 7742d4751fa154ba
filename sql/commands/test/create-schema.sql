-- Creates a schema for the tables of a test, and puts the schema first on the search path.
DO $$
DECLARE
  name text := 'twinbox_test_' || pg_backend_pid();
BEGIN
  EXECUTE 'CREATE SCHEMA ' || name;
  PERFORM set_config('search_path', concat_ws(', ', name, nullif(current_setting('search_path'), '')), true);
END
$$
