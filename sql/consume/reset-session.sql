-- Returns the statements that put a session back into the state of this one.
SELECT 'RESET ALL; DISCARD TEMP; SELECT ' || string_agg(format('pg_catalog.set_config(%L, %L, false)', name, current_setting(name)), ', ' ORDER BY n)
FROM unnest(ARRAY['session_authorization', 'role'] || ARRAY(SELECT name FROM pg_settings WHERE source = 'session' AND name !~ '^transaction_'))
  WITH ORDINALITY AS settings (name, n)
