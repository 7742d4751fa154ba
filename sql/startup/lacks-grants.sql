-- Returns whether a role lacks its permissions, for example because it was created after the last migration, and this user can grant them.
SELECT count(*) > 0
FROM (VALUES ('twinbox_emit'), ('twinbox_dispatch'), ('twinbox_receive')) AS needed (role)
JOIN pg_class AS c ON c.oid = to_regclass('twinbox_schema_history')
WHERE NOT has_table_privilege(to_regrole(role), c.oid, 'SELECT') AND pg_has_role(relowner, 'USAGE')
