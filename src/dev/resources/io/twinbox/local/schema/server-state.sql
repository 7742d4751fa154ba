-- Returns how many rows this session has written to the server-wide catalogs, and a hash of their entries for non-throwaway objects. If
-- both values change, a statement has changed the server. If only one does, the change is temporary or from another session.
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
