-- Returns the statements that drop the throwaway databases and roles of this process, and of earlier processes that were killed.
WITH other_runs AS (
  SELECT application_name AS id
  FROM pg_stat_activity
  WHERE application_name ~ '^twinbox_throwaway_' AND application_name <> :id
)
SELECT format('DROP DATABASE IF EXISTS %I', datname) || CASE WHEN starts_with(datname, :id) THEN ' WITH (FORCE)' ELSE '' END AS statement
FROM pg_database
WHERE :databases
  AND datname ~ '^twinbox_throwaway_[0-9a-f]{12}_\d+$'
  AND NOT EXISTS (SELECT FROM other_runs WHERE starts_with(datname, id))
UNION ALL
SELECT format('DROP ROLE IF EXISTS %I', rolname)
FROM pg_roles
WHERE CASE
        WHEN NOT :shared THEN oid >= 16384
        -- Concurrent processes share the roles that were created for schema dumps, so only the last process drops them.
        ELSE shobj_description(oid, 'pg_authid') = 'Twinbox drops this role after its checks, tests and local runs'
             AND (starts_with(rolname, :id) OR NOT EXISTS (TABLE other_runs))
      END
UNION ALL
SELECT 'ALTER ROLE CURRENT_USER RESET ALL' WHERE NOT :shared
ORDER BY 1
