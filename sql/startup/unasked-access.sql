-- Returns the roles that default privileges, or a grant on a whole schema, have given access to Twinbox's objects, with the statements that
-- revoke it. PostgreSQL does not record where a grant came from. But neither they nor Twinbox grant REFERENCES on a column, so that
-- grant on pubsub_outbox.id lets a role in.
WITH outbox AS (
  SELECT oid, relnamespace AS schema, relowner AS owner FROM pg_class WHERE oid = to_regclass('pubsub_outbox')
),
relation AS (
  SELECT c.oid, c.relname, c.relacl FROM pg_class AS c, outbox WHERE relnamespace = schema AND relname = ANY (:names)
),
object (kind, name, short_name, permissions, is_guarded) AS (
  SELECT 'TABLE', CAST(CAST(oid AS regclass) AS text), relname, relacl, relname NOT IN ('call_rule', 'twinbox_schema_history') FROM relation
  UNION ALL
  SELECT 'TABLE', CAST(CAST(s.oid AS regclass) AS text), s.relname, s.relacl, true
  FROM pg_class AS s WHERE relkind = 'S' AND s.oid IN (SELECT objid FROM pg_depend WHERE refobjid IN (SELECT oid FROM relation))
  UNION ALL
  SELECT CASE WHEN emits THEN 'emit' ELSE 'FUNCTION' END, CAST(CAST(p.oid AS regprocedure) AS text), proname, proacl, prosecdef AND NOT emits
  FROM pg_proc AS p, outbox, LATERAL (SELECT proname IN ('outbox_put', 'outbox_schedule', 'outbox_cancel')) AS function (emits)
  WHERE pronamespace = schema AND proname = ANY (:names)
),
access AS (
  SELECT DISTINCT grantee, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE CAST(CAST(grantee AS regrole) AS text) END AS role, kind, name, schema,
         -- Nobody would grant access to this internal table or to this trigger function by name.
         short_name IN ('twinbox_retention', 'pubsub_outbox_enqueue')
           OR is_guarded AND grantee IN (SELECT given.grantee FROM pg_default_acl, aclexplode(defaclacl) AS given
                                         WHERE defaclrole = owner AND defaclnamespace IN (0, schema))
             -- Twinbox itself grants these roles some tables and functions, but no payloads.
             AND (pg_get_userbyid(grantee) NOT IN ('twinbox_read', 'twinbox_reconcile') OR short_name IN ('pubsub_outbox', 'pubsub_outbox_scheduled'))
           AS is_unasked
  FROM object, outbox, aclexplode(permissions)
  WHERE has_schema_privilege(grantee, schema, 'USAGE')
    AND NOT pg_has_role(grantee, owner, 'USAGE')
    AND NOT (grantee = 0 AND (kind <> 'TABLE' OR short_name = 'call_rule'))
    AND grantee NOT IN (SELECT kept.grantee FROM pg_attribute, aclexplode(attacl) AS kept WHERE attrelid = outbox.oid AND attname = 'id'
                        AND privilege_type = 'REFERENCES')
)
SELECT role, CAST(CAST(schema AS regnamespace) AS text) AS schema,
       concat_ws(E'\n', 'REVOKE ALL ON ' || string_agg(name, ', ' ORDER BY name) FILTER (WHERE kind = 'TABLE') || ' FROM ' || role || ';',
                 'REVOKE ALL ON FUNCTION ' || string_agg(name, ', ' ORDER BY name) FILTER (WHERE kind = 'FUNCTION') || ' FROM ' || role || ';',
                 -- Revoking a table's permissions also revokes those on its columns, which somebody has granted on purpose.
                 (SELECT string_agg(format('GRANT %s (%I) ON %I TO %s;', privilege_type, attname, relname, role), ' ')
                  FROM relation JOIN pg_attribute ON attrelid = oid, aclexplode(attacl) AS own WHERE own.grantee = access.grantee)) AS revoke,
       'REVOKE ALL ON FUNCTION ' || string_agg(name, ', ' ORDER BY name) FILTER (WHERE kind = 'emit') || ' FROM ' || role || ';' AS revoke_emit
FROM access
WHERE role !~ '^twinbox_(produce|dispatch|consume|maintain|operate)$'
GROUP BY grantee, role, schema
HAVING bool_or(is_unasked)
ORDER BY role
