-- A session keeps the plans of its statements until the table is analyzed, and a plan for an empty table reads all of it.

CREATE FUNCTION inbox_analyze()
RETURNS void
LANGUAGE plpgsql
SET search_path FROM CURRENT
SET client_min_messages TO error
AS $$
DECLARE
  grown regclass;
BEGIN
  FOR grown IN
    SELECT oid
    FROM pg_class
    WHERE oid = ANY (CAST('{transactional_inbox_dead_letter, transactional_inbox_call}' AS regclass[]))
      AND (pg_relation_size(oid) / 8192 > 2 * relpages + 4 OR pg_stat_get_live_tuples(oid) > 2 * reltuples + 200)
  LOOP
    EXECUTE format('ANALYZE (SKIP_LOCKED) %s', grown);
  END LOOP;
END
$$;

COMMENT ON FUNCTION inbox_analyze() IS
  'Analyzes the tables of stored messages and calls if they have doubled in size. Autovacuum would take up to a minute.';

-- Planning their statements took longer than running them.
ALTER FUNCTION inbox_take(text, int, int) SET plan_cache_mode TO force_generic_plan;
ALTER FUNCTION inbox_wake_next() SET plan_cache_mode TO force_generic_plan;

-- As in V6, but a transaction that has taken the next message already need not wake it.
DROP TRIGGER transactional_inbox_dead_letter_wake_next ON transactional_inbox_dead_letter;
CREATE CONSTRAINT TRIGGER transactional_inbox_dead_letter_wake_next
  AFTER DELETE OR UPDATE OF discarded_at ON transactional_inbox_dead_letter
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN (old.ordering_key IS NOT NULL AND current_setting('twinbox.took_next_of', true) IS DISTINCT FROM CAST(old.id AS text))
  EXECUTE FUNCTION inbox_wake_next();
