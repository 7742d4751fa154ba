-- Returns a version for each name of a table, which changes with its columns, checks, indexes and permissions. The version with the empty
-- name changes with any function, trigger, view or policy.
-- A name is ambiguous if its table depends on the session, as with a schema for each tenant. Its version then covers the visible table and
-- those with the given oids. Identical tables have the same version.
SELECT name,
       count(c.oid) <> 1 OR bool_or(relpersistence = 't') AS is_ambiguous,
       coalesce(md5(string_agg(DISTINCT shape, ',' ORDER BY shape)), '') AS version
FROM unnest(CAST(? AS name[])) AS name
LEFT JOIN LATERAL (SELECT *, count(*) OVER () AS namesakes FROM pg_class WHERE relname = name) AS c ON true
LEFT JOIN LATERAL (
  SELECT concat(string_agg(concat_ws(' ', attname, atttypid, atttypmod, atthasdef), ',' ORDER BY attnum),
                relchecks, relhassubclass, relrowsecurity, CASE namesakes WHEN 1 THEN relacl END,
                (SELECT count(*) FROM pg_index WHERE indrelid = c.oid)) AS shape
  FROM pg_attribute
  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
  HAVING namesakes = 1 OR pg_table_is_visible(c.oid) OR c.oid = ANY (CAST(? AS oid[]))) AS s ON true
GROUP BY name
UNION ALL
SELECT '', false, concat(count(*), ' ', sum(CAST(CAST(xmin AS text) AS bigint)))
FROM (SELECT xmin FROM pg_proc WHERE oid >= 16384
      UNION ALL
      SELECT xmin FROM pg_trigger
      UNION ALL
      SELECT xmin FROM pg_rewrite WHERE oid >= 16384
      UNION ALL
      SELECT xmin FROM pg_policy) AS definitions (xmin)
