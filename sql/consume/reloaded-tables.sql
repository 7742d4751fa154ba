-- Returns the tables that this transaction has used, and that were truncated, rewritten or created after its snapshot. To that snapshot,
-- they look empty. The snapshot still sees the old file in pg_class, while the function returns the new one.
-- Deferred triggers run first, because they may read tables too.
SET CONSTRAINTS ALL IMMEDIATE;
SELECT CAST(relation AS regclass)
FROM pg_catalog.pg_locks
WHERE pid = pg_catalog.pg_backend_pid()
  AND relation >= 16384
  AND pg_catalog.pg_relation_filenode(relation) <> ALL (SELECT relfilenode FROM pg_catalog.pg_class WHERE oid = relation)
  AND pg_catalog.pg_relation_filenode(relation) IS NOT NULL
