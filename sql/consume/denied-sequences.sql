-- Returns an error for each sequence in a query plan that the user may not use. EXPLAIN checks only the permissions on tables.
SELECT 'permission denied for sequence ' || CAST(oid AS regclass)
FROM pg_class
WHERE CASE WHEN relkind = 'S' THEN NOT has_sequence_privilege(oid, 'USAGE, UPDATE') END
  AND strpos(replace(?, '\"', '"'), format('nextval(%L::regclass)', CAST(oid AS regclass))) > 0
