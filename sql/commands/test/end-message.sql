-- Imitates a commit after a test message, which runs in a savepoint: fires deferred triggers and constraints, and drops temporary tables.
DO $$
DECLARE
  statement text;
BEGIN
  SET CONSTRAINTS ALL IMMEDIATE;
  -- PostgreSQL cannot reset constraints to their initial modes, so defer all, and then switch the initially immediate ones back.
  SET CONSTRAINTS ALL DEFERRED;
  FOR statement IN
    SELECT format('SET CONSTRAINTS %s.%I IMMEDIATE', CAST(connamespace AS regnamespace), conname)
    FROM pg_constraint
    WHERE condeferrable AND NOT condeferred AND has_schema_privilege(connamespace, 'USAGE') AND NOT pg_is_other_temp_schema(connamespace)
    UNION ALL
    SELECT format('DROP %s IF EXISTS pg_temp.%I CASCADE', CASE relkind WHEN 'v' THEN 'VIEW' WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, relname)
    FROM pg_class
    WHERE relnamespace = pg_my_temp_schema() AND relkind IN ('r', 'p', 'v', 'S') AND relname NOT IN ('emitted_events', 'scheduled_events', 'pubsub_outbox_cancelled', 'deleted_before')
    ORDER BY 1 DESC
  LOOP
    EXECUTE statement;
  END LOOP;
END
$$
