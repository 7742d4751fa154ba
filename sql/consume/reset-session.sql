-- Returns the statements that put a session back into the state of this one. They follow each message, so they are few.
SELECT concat_ws(
  '; ',
  'RESET ALL; DISCARD TEMP',
  -- Both drop a role. The first is slower, but only a superuser can have become another user.
  (SELECT CASE WHEN rolsuper THEN format('SET SESSION AUTHORIZATION %I', rolname) ELSE 'SET ROLE NONE' END
   FROM pg_roles
   WHERE rolname = session_user),
  'SET ROLE ' || quote_ident(nullif(current_user, session_user)),
  'SELECT ' || string_agg(format('pg_catalog.set_config(%L, %L, false)', name, current_setting(name)), ', '))
FROM pg_settings
WHERE source = 'session'
  -- Flyway restores what it changes, which leaves defaults that count as set.
  AND setting IS DISTINCT FROM reset_val
  AND name !~ '^transaction_'
  -- The pool's connection-init-sql follows, and sets it.
  AND name <> 'lock_timeout'
