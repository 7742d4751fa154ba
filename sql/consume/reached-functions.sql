-- Returns the functions that a statement may run: those that it calls, the triggers of the tables that it changes, and so on. It goes by
-- names, in the visible schemas and those that the text mentions. The functions of extensions are left out.
WITH RECURSIVE reached (name, source) AS (
  SELECT CAST('' AS text) COLLATE "C", CAST(? AS text) COLLATE "C"
  UNION
  SELECT CAST(proname AS text), prosrc
  FROM reached
  CROSS JOIN LATERAL (
    SELECT p.oid, pg_function_is_visible(p.oid) AS is_visible, pronamespace AS schema
    FROM regexp_matches(source, '((?:\w|[^[:ascii:]])+)"?\s*\(', 'g') AS called
    JOIN pg_proc AS p ON proname IN (called[1], lower(called[1]))
    UNION
    SELECT tgfoid, pg_table_is_visible(c.oid), relnamespace
    FROM regexp_matches(source, '\m(?:INTO|UPDATE|DELETE\s+FROM)\s+(?:ONLY\s+)?(?:"?(?:\w|[^[:ascii:]])+"?\.)?"?((?:\w|[^[:ascii:]])+)', 'gi') AS changed
    JOIN pg_class AS c ON relname IN (changed[1], lower(changed[1]))
    JOIN pg_trigger ON tgrelid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid)) AND tgenabled <> 'D'
    -- An insert runs only the triggers for INSERT, whose type has the bit 4.
    WHERE tgtype & 4 <> 0 OR source ~* '\m(UPDATE|DELETE)\M'
  ) AS next
  JOIN pg_proc USING (oid)
  JOIN pg_language ON pg_language.oid = prolang AND lanname IN ('plpgsql', 'sql')
  JOIN pg_namespace ON pg_namespace.oid = next.schema
  WHERE (is_visible OR strpos(lower(translate(source, '"', '')), lower(nspname) || '.') > 0)
    AND next.oid >= 16384
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = CAST('pg_proc' AS regclass) AND objid = next.oid AND deptype = 'e')
)
SELECT name, source
FROM reached
