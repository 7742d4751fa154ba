-- Returns the name of a type's base type, with domains resolved and without the schema: int4, or _int4 for an array. For an enum or another
-- non-base type, returns the oid, because a name such as "date" or "_x" would be mistaken for a built-in type.
WITH RECURSIVE chain (oid, prefix, depth) AS (
  SELECT CAST(? AS oid), '', 0
  UNION ALL
  SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, CASE typtype WHEN 'd' THEN prefix ELSE '_' END, depth + 1
  FROM chain
  JOIN pg_type USING (oid)
  WHERE typtype = 'd' OR typcategory = 'A'
)
SELECT prefix || CASE typtype WHEN 'b' THEN CAST(typname AS text) ELSE CAST(oid AS text) END
FROM chain
JOIN pg_type USING (oid)
ORDER BY depth DESC
LIMIT 1
