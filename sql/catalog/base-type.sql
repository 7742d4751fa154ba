-- Returns the name of a type with domains resolved, such as int4, or _int4 for an array. For types such as enums, returns the oid instead, because a
-- user's enum named "date" would be mistaken for the built-in type.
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
