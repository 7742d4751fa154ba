-- Creates the Twinbox roles of this server. It must run before the first migration. `twinbox grant` runs it, or an administrator:
--   psql "$ADMIN_URL" -v ON_ERROR_STOP=1 -f sql/roles/create-roles.sql
-- The roles cannot log in. Give each process a user of its own that is a member of one role (docs/deploy.md).
DO $$
DECLARE
  role_name text;
BEGIN
  FOREACH role_name IN ARRAY ARRAY['twinbox_emit', 'twinbox_produce', 'twinbox_dispatch', 'twinbox_consume', 'twinbox_maintain', 'twinbox_read',
                                   'twinbox_reconcile', 'twinbox_receive']
  LOOP
    IF to_regrole(role_name) IS NULL THEN
      EXECUTE format('CREATE ROLE %I NOLOGIN', role_name);
    END IF;
  END LOOP;
END
$$;

-- Before PostgreSQL 15, every user may create tables and functions in the schema public, so revoke that permission.
REVOKE CREATE ON SCHEMA public FROM PUBLIC;
