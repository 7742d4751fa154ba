-- Creates a role that cannot log in, unless it exists. A COMMENT ON ROLE marks the role as one that Twinbox may drop later.
DO $twinbox$
DECLARE
  name text := %NAME%;
BEGIN
  IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = name) THEN
    EXECUTE format('CREATE ROLE %1$I; COMMENT ON ROLE %1$I IS %2$L', name, 'Twinbox drops this role after its checks, tests and local runs');
    IF current_setting('is_superuser') = 'off' THEN
      EXECUTE format('GRANT %I TO CURRENT_USER', name);
    END IF;
  END IF;
EXCEPTION WHEN unique_violation OR duplicate_object THEN
  -- A concurrent process has just created the role, so ignore the error.
  NULL;
END
$twinbox$
