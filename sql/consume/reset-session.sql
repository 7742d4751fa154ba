-- Returns SQL that resets a session to the current settings and role, and releases advisory locks. It runs after every message, so it uses
-- as few statements as possible.
SELECT concat_ws(
  '; ',
  'RESET ALL',
  -- Only a superuser can switch the session's user, so skip the slow SET SESSION AUTHORIZATION for everybody else.
  (SELECT CASE WHEN rolsuper THEN format('SET SESSION AUTHORIZATION %I', rolname) ELSE 'SET ROLE NONE' END
   FROM pg_roles
   WHERE rolname = session_user),
  'SET ROLE ' || quote_ident(nullif(current_user, session_user)),
  concat('SELECT pg_catalog.pg_advisory_unlock_all()',
         string_agg(format(', pg_catalog.set_config(%L, %L, false)', name, current_setting(name)), '')))
FROM pg_settings
WHERE source = 'session'
  -- Skip settings that have their default value. PostgreSQL lists them here if Flyway has changed them and changed them back.
  AND setting IS DISTINCT FROM reset_val
  AND name !~ '^transaction_'
  -- Skip lock_timeout, because the pool's connection-init-sql runs after the reset and sets it.
  AND name <> 'lock_timeout'
