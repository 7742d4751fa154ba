-- Returns a value that changes with the columns of some tables: the given ones, or those that this transaction has locked.
SELECT CAST(tables AS text) AS tables,
       (SELECT md5(string_agg(concat_ws(' ', CAST(attrelid AS regclass), attname, atttypid), ',' ORDER BY attrelid, attnum))
        FROM pg_attribute
        WHERE attrelid = ANY (tables)) AS columns
FROM coalesce(CAST(CAST(? AS text) AS oid[]),
              ARRAY(SELECT relation FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation')) AS tables
