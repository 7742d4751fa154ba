-- Describes the tables, views and functions of Twinbox, so that two databases can be compared.
WITH relation AS (
  SELECT *
  FROM pg_class
  WHERE relnamespace = CAST('public' AS regnamespace)
    AND relkind IN ('r', 'v')
    AND relname ~ '^(pubsub_outbox|transactional_inbox|outbox|inbox|produce|twinbox_audit)'
)
SELECT concat_ws(' ', 'column', r.relname, a.attname, format_type(a.atttypid, a.atttypmod), CAST(a.attcollation AS regcollation),
                 a.attnotnull, pg_get_expr(d.adbin, d.adrelid))
FROM relation AS r
JOIN pg_attribute AS a ON a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped
LEFT JOIN pg_attrdef AS d ON d.adrelid = r.oid AND d.adnum = a.attnum
UNION ALL
SELECT concat_ws(' ', 'table', relname, reloptions) FROM relation WHERE relkind = 'r'
UNION ALL
SELECT concat_ws(' ', 'view', relname, pg_get_viewdef(oid)) FROM relation WHERE relkind = 'v'
UNION ALL
SELECT concat_ws(' ', 'constraint', r.relname, conname, replace(pg_get_constraintdef(c.oid), ' NOT VALID', ''))
FROM pg_constraint AS c
JOIN relation AS r ON r.oid = c.conrelid
-- PostgreSQL 18 also lists NOT NULL here, under names that it makes up.
WHERE contype <> 'n'
UNION ALL
SELECT pg_get_indexdef(i.indexrelid) FROM pg_index AS i JOIN relation AS r ON r.oid = i.indrelid
UNION ALL
SELECT pg_get_triggerdef(t.oid) FROM pg_trigger AS t JOIN relation AS r ON r.oid = t.tgrelid WHERE NOT tgisinternal
UNION ALL
SELECT concat_ws(' ', CAST(oid AS regprocedure), prosecdef, prosrc, pg_get_function_sqlbody(oid))
FROM pg_proc
WHERE pronamespace = CAST('public' AS regnamespace)
  AND proname ~ '^(pubsub_outbox|outbox|inbox|produce|twinbox)_'
