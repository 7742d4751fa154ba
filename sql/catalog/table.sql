-- Describes the table or view with an oid, or one with a name. That need not be visible, because a handler can change its search path.
WITH wanted (id, schema, name) AS (
  SELECT CAST(? AS oid), CAST(? AS name), CAST(? AS name)
)
SELECT c.oid,
       relname AS name,
       (SELECT relname
        FROM pg_class
        WHERE oid = coalesce(pg_partition_root(c.oid), (SELECT min(inhparent) FROM pg_inherits WHERE inhrelid = c.oid), c.oid)) AS family,
       relkind = 'v' AS is_view,
       ARRAY(SELECT CAST(attname AS text) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum) AS columns,
       trigger_sources, changeable_columns,
       -- An update can change these without naming them.
       ARRAY(SELECT CAST(attnum AS int)
             FROM pg_attribute
             WHERE attrelid = c.oid AND attnum = ANY (changeable_columns)
               AND (attgenerated <> '' OR strpos(lower(trigger_text), lower(attname)) > 0)) AS derived_columns,
       ARRAY(SELECT array_to_string((CAST(indkey AS int2[]))[:indnkeyatts - 1], ' ')
             FROM pg_index
             WHERE indrelid = c.oid AND indisunique AND indisvalid AND indpred IS NULL) AS unique_keys,
       -- Locking a partitioned table would lock every partition. Of tables with one name, the handler may use another.
       CASE WHEN relkind = 'r' AND NOT relhassubclass
                 AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
                 AND NOT EXISTS (SELECT FROM pg_class WHERE relname = c.relname AND oid <> c.oid)
              THEN format('%I.%I', nspname, relname)
       END AS lock_name,
       has_table_privilege(c.oid, 'UPDATE, DELETE') AS may_exclude
FROM wanted
JOIN pg_class AS c ON c.oid = id OR relname = name AND relpersistence <> 't' AND relkind IN ('r', 'p', 'v', 'm', 'f')
JOIN pg_namespace AS n ON n.oid = relnamespace AND nspname = coalesce(schema, nspname)
-- 19 stands for BEFORE UPDATE FOR EACH ROW.
CROSS JOIN LATERAL (SELECT coalesce(array_agg(prosrc), '{}') AS trigger_sources, string_agg(prosrc || encode(tgargs, 'escape'), ' ') AS trigger_text
                    FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid
                    WHERE tgrelid = c.oid AND tgtype & 19 = 19) AS triggers
-- A trigger is assumed to leave the primary key alone.
CROSS JOIN LATERAL (SELECT coalesce(array_agg(CAST(attnum AS int)), '{}') AS changeable_columns
                    FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum > 0
                      AND (attgenerated <> '' OR NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND attnum = ANY (indkey)))) AS columns
ORDER BY pg_table_is_visible(c.oid) DESC, c.oid
LIMIT 1
