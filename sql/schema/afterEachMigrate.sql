-- Restores the default privileges that beforeEachMigrate.sql has suspended.
DO $$
BEGIN
  EXECUTE current_setting('twinbox.default_privileges');
END
$$;
