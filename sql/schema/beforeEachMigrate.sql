-- Suspends the owner's default privileges, so that no other role gets access to what a migration creates. afterEachMigrate.sql restores them
-- in the same transaction, so nobody else notices. A role keeps them if an operator has let it in (sql/startup/unasked-access.sql).
DO $$
DECLARE
  outbox CONSTANT regclass := to_regclass(format('%I.pubsub_outbox', current_schema()));
  entry record;
  undo  text := '';
BEGIN
  FOR entry IN
    SELECT CASE WHEN defaclnamespace <> 0 THEN format('IN SCHEMA %I', current_schema()) END AS scope, privilege_type,
           CASE defaclobjtype WHEN 'r' THEN 'TABLES' WHEN 'S' THEN 'SEQUENCES' ELSE 'FUNCTIONS' END AS kind,
           CASE grantee WHEN 0 THEN 'PUBLIC' ELSE CAST(CAST(grantee AS regrole) AS text) END AS role,
           CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END AS option
    FROM pg_default_acl, aclexplode(defaclacl)
    -- The tables of the command `test` have no history. They are never committed, so nobody can get access to them.
    WHERE to_regclass(format('%I.twinbox_schema_history', current_schema())) IS NOT NULL
      AND pg_get_userbyid(defaclrole) = current_user
      AND defaclnamespace IN (0, CAST(quote_ident(current_schema()) AS regnamespace))
      AND grantee <> defaclrole
      AND (defaclobjtype IN ('r', 'S') OR defaclobjtype = 'f' AND grantee <> 0)
      AND grantee NOT IN (SELECT kept.grantee FROM pg_attribute, aclexplode(attacl) AS kept WHERE attrelid = outbox AND attname = 'id'
                          AND privilege_type = 'REFERENCES')
  LOOP
    EXECUTE format('ALTER DEFAULT PRIVILEGES %s REVOKE %s ON %s FROM %s', entry.scope, entry.privilege_type, entry.kind, entry.role);
    undo := undo || format('ALTER DEFAULT PRIVILEGES %s GRANT %s ON %s TO %s %s;', entry.scope, entry.privilege_type, entry.kind, entry.role, entry.option);
    -- Flyway has created its history before the first migration.
    IF outbox IS NULL THEN
      EXECUTE format('REVOKE ALL ON twinbox_schema_history FROM %s', entry.role);
    END IF;
  END LOOP;
  PERFORM set_config('twinbox.default_privileges', undo, true);
END
$$;
