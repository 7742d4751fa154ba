-- Returns a version for each name of a table, which changes with its columns, checks, indexes and permissions. The version of a name that
-- ends in () changes with the functions of that name, and with the triggers, rules and policies of such tables and views.
-- A name is ambiguous if its table depends on the session, as with a schema for each tenant. Its version then covers the visible table and
-- those with the given oids. Identical tables have the same version.
WITH RECURSIVE wanted (name) AS (
  SELECT unnest(CAST(? AS text[]))
),
code (name, stem) AS (
  SELECT name, CAST(left(name, -2) AS name) FROM wanted WHERE name LIKE '%()'
),
family (name, member) AS (
  SELECT name, oid FROM code JOIN pg_class ON relname = stem
  UNION
  SELECT name, inhrelid FROM family JOIN pg_inherits ON inhparent = member
),
definition (name, change) AS (
  SELECT name, pg_proc.xmin FROM code JOIN pg_proc ON proname = stem
  UNION ALL
  SELECT name, pg_trigger.xmin FROM family JOIN pg_trigger ON tgrelid = member
  UNION ALL
  SELECT name, pg_rewrite.xmin FROM family JOIN pg_rewrite ON ev_class = member
  UNION ALL
  SELECT name, pg_policy.xmin FROM family JOIN pg_policy ON polrelid = member
)
SELECT name,
       count(c.oid) <> 1 OR bool_or(relpersistence = 't') AS is_ambiguous,
       coalesce(md5(string_agg(DISTINCT shape, ',' ORDER BY shape)), '') AS version
FROM wanted
LEFT JOIN LATERAL (SELECT *, count(*) OVER () AS namesakes FROM pg_class WHERE relname = CAST(name AS name)) AS c ON true
LEFT JOIN LATERAL (
  SELECT concat(string_agg(concat_ws(' ', attname, atttypid, atttypmod, atthasdef), ',' ORDER BY attnum),
                relchecks, relhassubclass, relrowsecurity, CASE namesakes WHEN 1 THEN relacl END,
                (SELECT count(*) FROM pg_index WHERE indrelid = c.oid)) AS shape
  FROM pg_attribute
  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
  HAVING namesakes = 1 OR pg_table_is_visible(c.oid) OR c.oid = ANY (CAST(? AS oid[]))) AS s ON true
WHERE name NOT LIKE '%()'
GROUP BY name
UNION ALL
SELECT name, false, concat(count(change), ' ', sum(CAST(CAST(change AS text) AS bigint)))
FROM code
LEFT JOIN definition USING (name)
GROUP BY name
