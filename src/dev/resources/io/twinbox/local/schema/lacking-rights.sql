-- Lists the missing permissions that could explain an SQL error. If several would fix it, the caller suggests the one listed last.
-- Schemas on the search path are always checked, because their tables are invisible without the permission USAGE.
WITH words AS (
  SELECT ' ' || regexp_replace(:error, '\W+', ' ', 'g') || ' ' AS text
),
rights (name, object, privilege, is_held, rank) AS (
  SELECT CASE WHEN nspname = ANY (current_schemas(false)) THEN (TABLE words) ELSE CAST(nspname AS text) END,
         'SCHEMA ' || quote_ident(nspname), 'USAGE', has_schema_privilege(:role, oid, 'USAGE'), 0
  FROM pg_namespace
  WHERE nspname !~ '^pg_'
  UNION ALL
  SELECT relname, 'SEQUENCE ' || CAST(oid AS regclass), privilege, has_sequence_privilege(:role, oid, privilege), rank
  FROM pg_class, unnest(ARRAY['UPDATE', 'SELECT', 'USAGE']) WITH ORDINALITY AS p (privilege, rank)
  WHERE relkind = 'S'
  UNION ALL
  SELECT relname, CAST(CAST(c.oid AS regclass) AS text), privilege || coalesce(' (' || quote_ident(attname) || ')', ''),
         CASE WHEN attnum IS NULL THEN has_table_privilege(:role, c.oid, privilege) ELSE has_column_privilege(:role, c.oid, attnum, privilege) END,
         rank
  FROM pg_class AS c
  CROSS JOIN unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE']) WITH ORDINALITY AS p (privilege, rank)
  -- If the role already has column-level permissions on a table, suggest column-level permissions too.
  LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
                        AND CASE WHEN rank <= 3 THEN has_any_column_privilege(:role, c.oid, privilege) END
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND relpersistence <> 't' AND c.oid >= 16384
  UNION ALL
  SELECT proname, CASE prokind WHEN 'p' THEN 'PROCEDURE ' ELSE 'FUNCTION ' END || CAST(oid AS regprocedure), 'EXECUTE',
         has_function_privilege(:role, oid, 'EXECUTE'), 0
  FROM pg_proc
  WHERE oid >= 16384
)
SELECT privilege, object,
       -- True if the denied function is one of Twinbox's own, which handlers are deliberately not allowed to run.
       privilege = 'EXECUTE' AND position(quote_literal(name) IN :roles_script) > 0 AS is_repair
FROM rights, words
WHERE NOT is_held AND strpos(text, ' ' || btrim(regexp_replace(name, '\W+', ' ', 'g')) || ' ') > 0
ORDER BY object, rank, privilege
