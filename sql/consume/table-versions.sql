-- Returns a fingerprint that changes when the columns of an SQL statement's tables change, or when any function is created or dropped.
-- It uses table names instead of OIDs, so that identical tables, such as per-tenant or recreated temporary ones, have the same fingerprint.
SELECT CAST(tables AS text) AS tables,
       concat((SELECT md5(string_agg(concat_ws(' ', relname, attname, atttypid, atttypmod), ',' ORDER BY relname, attrelid, attnum))
               FROM pg_class
               JOIN pg_namespace ON pg_namespace.oid = relnamespace
               JOIN pg_attribute ON attrelid = pg_class.oid AND attnum > 0 AND NOT attisdropped
               WHERE relname = ANY (tables)
                 AND (pg_table_is_visible(pg_class.oid)
                      OR strpos(statement, lower(translate(nspname, '" ', '')) || '.') > 0)),
              (SELECT (count(*), max(oid)) FROM pg_proc WHERE oid >= 16384)) AS columns
FROM lower(translate(? COLLATE "C", E'" \t\r\n', '')) AS statement,
     coalesce(CAST(CAST(? AS text) AS name[]),
              ARRAY(SELECT relname
                    FROM pg_locks
                    JOIN pg_class ON pg_class.oid = relation
                    WHERE pid = pg_backend_pid() AND strpos(statement, lower(translate(relname, '" ', ''))) > 0)) AS tables
