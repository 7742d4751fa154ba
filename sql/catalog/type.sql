-- Returns what a type with a modifier can hold: to how many decimal places it rounds, or to which length a cast cuts. For a domain or an
-- array, it describes the type of the values.
WITH RECURSIVE chain (oid, modifier, depth) AS (
  SELECT CAST(? AS oid), CAST(? AS int), 0
  UNION ALL
  SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, greatest(modifier, typtypmod), depth + 1
  FROM chain
  JOIN pg_type USING (oid)
  WHERE typtype = 'd' OR typcategory = 'A'
)
SELECT format_type(oid, modifier) AS type,
       CASE WHEN oid = ANY (CAST('{int2, int4, int8}' AS regtype[])) THEN 0
            WHEN oid = CAST('money' AS regtype) THEN scale(CAST(CAST(0 AS money) AS numeric))
            -- The scale is a signed number in the modifier's last 11 bits.
            WHEN oid = CAST('numeric' AS regtype) AND modifier >= 0 THEN (((modifier - 4) & 2047) # 1024) - 1024
       END AS decimals,
       CASE WHEN oid = ANY (CAST('{varchar, bpchar}' AS regtype[])) AND modifier >= 0 THEN modifier - 4 END AS length
FROM chain
ORDER BY depth DESC
LIMIT 1
