-- Lists the user-defined objects in this database. pg_type covers tables and views. Dropping or truncating a table changes the list.
SELECT oid || ' ' || typname FROM pg_type WHERE oid >= 16384
UNION ALL
SELECT oid || ' ' || proname FROM pg_proc WHERE oid >= 16384
UNION ALL
SELECT oid || ' ' || nspname FROM pg_namespace WHERE oid >= 16384
UNION ALL
SELECT relfilenode || ' ' || relname FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'S')
