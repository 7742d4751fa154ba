-- Describes the function or procedure with an oid, or all that a name may stand for. If none of that name is visible, the caller may have
-- another search path, so those of every schema count.
WITH wanted (id, schema, name) AS (
  SELECT CAST(? AS oid), CAST(? AS name), CAST(? AS name)
),
found AS (
  SELECT p.*, rank() OVER (ORDER BY pg_function_is_visible(p.oid) DESC) AS rank
  FROM wanted
  JOIN pg_proc AS p ON p.oid = id OR proname = name
  JOIN pg_namespace AS n ON n.oid = pronamespace AND nspname = coalesce(schema, nspname)
)
SELECT DISTINCT
       proname AS name,
       CASE WHEN found.oid < 16384 OR lanname IN ('c', 'internal') THEN ''
            WHEN lanname IN ('sql', 'plpgsql') THEN coalesce(pg_get_function_sqlbody(found.oid), prosrc)
       END AS source,
       found.oid < 16384 AS is_built_in,
       proisstrict AS is_strict,
       provolatile <> 'v' AS is_stable,
       proname IN ('outbox_put', 'outbox_schedule', 'outbox_cancel')
         AND EXISTS (SELECT FROM pg_class WHERE relname = 'pubsub_outbox' AND relnamespace = pronamespace) AS is_twinbox,
       EXISTS (SELECT FROM pg_depend WHERE classid = CAST('pg_proc' AS regclass) AND objid = found.oid AND deptype = 'e') AS is_of_extension
FROM found
JOIN pg_language ON pg_language.oid = prolang
WHERE rank = 1
