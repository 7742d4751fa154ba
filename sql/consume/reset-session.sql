-- Returns the statements that give a session the settings and role of this one, and no advisory locks. They follow each message, so they are few.
SELECT concat_ws(
  '; ',
  'RESET ALL',
  -- Both drop a role. The first is slower, but only a superuser can have become another user.
  (SELECT CASE WHEN rolsuper THEN format('SET SESSION AUTHORIZATION %I', rolname) ELSE 'SET ROLE NONE' END
   FROM pg_roles
   WHERE rolname = session_user),
  'SET ROLE ' || quote_ident(nullif(current_user, session_user)),
  concat('SELECT pg_catalog.pg_advisory_unlock_all()',
         string_agg(format(', pg_catalog.set_config(%L, %L, false)', name, current_setting(name)), '')))
FROM pg_settings
WHERE source = 'session'
  -- Flyway restores what it changes, which leaves defaults that count as set.
  AND setting IS DISTINCT FROM reset_val
  AND name !~ '^transaction_'
  -- The pool's connection-init-sql follows, and sets it.
  AND name <> 'lock_timeout'
