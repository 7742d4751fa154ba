-- Returns a fingerprint of the tables that an SQL statement uses. It changes when their columns change, or when any function is created or
-- dropped.
-- If the caller passes no tables, uses those that this transaction has locked and whose names appear in the statement. The fingerprint uses
-- table names instead of OIDs, so that it is the same for identical tables in each tenant's schema, and for a recreated temporary table.
SELECT CAST(tables AS text) AS tables,
       concat((SELECT md5(string_agg(concat_ws(' ', relname, attname, atttypid), ',' ORDER BY relname, attrelid, attnum))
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
