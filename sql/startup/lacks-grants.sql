-- Returns whether a role lacks its permissions, for example because it was created after the last migration, and this user can grant them.
SELECT count(*) > 0
FROM (VALUES ('twinbox_emit', 'twinbox_schema_history'), ('twinbox_dispatch', 'twinbox_schema_history')) AS needed (role, relation)
JOIN pg_class AS c ON c.oid = to_regclass(relation)
WHERE NOT has_table_privilege(to_regrole(role), c.oid, 'SELECT') AND pg_has_role(relowner, 'USAGE')
