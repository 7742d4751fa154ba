-- Returns the name and the type, with domains resolved, of the column that PostgreSQL's error message quotes in any language. It looks in the
-- first of the given tables that has such a column.
WITH RECURSIVE chain (name, oid, modifier, depth) AS (
  (SELECT attname, atttypid, atttypmod, 0
   FROM unnest(CAST(? AS text[])) WITH ORDINALITY AS t (name, position)
   JOIN pg_attribute ON attrelid = to_regclass(name) AND attnum > 0
   WHERE strpos(regexp_replace(?, '\s?[«»]\s?', '"', 'g'), '"' || attname || '"') > 0
   ORDER BY position
   LIMIT 1)
  UNION ALL
  SELECT name, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, greatest(modifier, typtypmod), depth + 1
  FROM chain
  JOIN pg_type USING (oid)
  WHERE typtype = 'd' OR typcategory = 'A'
)
SELECT name, CASE WHEN oid = CAST('money' AS regtype) THEN format('numeric(19,%s)', scale(CAST(CAST(0 AS money) AS numeric)))
                  ELSE format_type(oid, modifier)
             END
FROM chain
ORDER BY depth DESC
LIMIT 1
