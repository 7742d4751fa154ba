-- Returns an error for each given procedure that the user may not execute. This is needed because EXPLAIN cannot check a CALL.
SELECT 'permission denied for procedure ' || proname
FROM unnest(CAST(? AS text[])) AS written, parse_ident(written, false) AS name, pg_proc AS p
WHERE prokind = 'p' AND proname = name[cardinality(name)]
  AND CASE cardinality(name) WHEN 1 THEN pg_function_is_visible(p.oid) ELSE pronamespace = to_regnamespace(quote_ident(name[cardinality(name) - 1])) END
GROUP BY written, proname
HAVING NOT bool_or(has_function_privilege(p.oid, 'EXECUTE'))
