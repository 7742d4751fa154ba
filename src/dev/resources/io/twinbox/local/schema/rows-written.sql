-- Counts the rows that this transaction has written to user tables, except for tables that belong to an extension.
SELECT coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del), 0)
FROM pg_stat_xact_user_tables
WHERE relid NOT IN (SELECT objid FROM pg_depend WHERE classid = CAST('pg_class' AS regclass) AND deptype = 'e')
