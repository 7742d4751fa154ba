-- Returns the tables that foreign keys change because of a write to another, and how. The arguments are those of triggers.sql.
WITH write (target, events, columns) AS (
  SELECT CAST(? AS oid), CAST(? AS int), CAST(? AS int2[])
)
SELECT conrelid, CASE WHEN events = 8 AND confdeltype = 'c' THEN 'DELETE' ELSE 'UPDATE' END
FROM write
JOIN pg_constraint ON confrelid = target
WHERE events = 8 AND confdeltype IN ('c', 'n', 'd')
   OR events & 16 <> 0 AND confupdtype IN ('c', 'n', 'd') AND columns && (confkey || CAST(0 AS int2))
