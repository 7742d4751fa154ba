-- Lets V50 add its columns. Since the fix for CVE-2026-6460, PostgreSQL adds no column with a default to a table whose row type occurs in a
-- function's parsed body, as in V42's call_state. V50 replaces this stand-in in the same transaction, so nobody else sees it.
DO $$
BEGIN
  -- V49 has created this function, and V50 has not added this column yet.
  IF to_regprocedure(format('%I.outbox_count_unpublished(text)', current_schema())) IS NOT NULL
     AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('transactional_inbox_call') AND attname = 'settings_changed') THEN
    CREATE OR REPLACE FUNCTION call_state(l transactional_inbox_dead_letter, c transactional_inbox_call)
    RETURNS text
    LANGUAGE sql
    AS 'SELECT NULL';
  END IF;
END
$$;
