-- Detects whether a statement changed server-wide objects, such as roles. Run it before and after the statement. Both of these must differ.
-- - the number of this session's writes to server-wide catalogs, which rules out changes by other sessions
-- - a hash of those catalogs, which ignores Twinbox's throwaway database and roles
WITH written AS (
  SELECT relname, pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid) + pg_stat_get_xact_tuples_deleted(oid) AS n
  FROM pg_class
  WHERE relisshared AND relkind = 'r' AND relname <> 'pg_shdepend'
),
own AS (
  SELECT oid FROM pg_database WHERE datname = current_database()
  UNION ALL
  SELECT objoid FROM pg_shdescription WHERE description = 'Twinbox drops this role after its checks, tests and local runs'
),
kept (entry) AS (
  SELECT relname || n FROM written WHERE relname NOT IN ('pg_database', 'pg_db_role_setting', 'pg_auth_members')
  UNION ALL
  SELECT concat(oid, '/', xmin) FROM pg_database WHERE oid NOT IN (TABLE own)
  UNION ALL
  SELECT CAST(s AS text) FROM pg_db_role_setting AS s WHERE setdatabase NOT IN (TABLE own) AND setrole NOT IN (TABLE own)
  UNION ALL
  SELECT CAST(m AS text) FROM pg_auth_members AS m WHERE member NOT IN (TABLE own) AND roleid NOT IN (TABLE own)
)
SELECT (SELECT sum(n) FROM written) || ' ' || hashtextextended(string_agg(entry, ',' ORDER BY entry), 0)
FROM kept
