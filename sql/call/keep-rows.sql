-- Saves the results of a call's SQL lookups before they are used, so that a retry uses the same values. Changes nothing if another attempt
-- has saved different results. Also changes nothing if another attempt has finished first, because the lookups may then have read what this
-- message's handler wrote.
UPDATE transactional_inbox_call
SET kept_rows = coalesce(kept_rows, '{}') || (
  SELECT jsonb_object_agg(name, lookup || jsonb_build_object('uses', coalesce(CAST(kept_rows -> name -> 'uses' AS int), 0) + 1))
  FROM jsonb_each(CAST(:lookups AS jsonb)) AS own (name, lookup))
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND open_calls > 0
  AND :began = ANY (running)
  -- Avoid NOT EXISTS here: it would become a join, which PostgreSQL does not evaluate again after waiting for a concurrent update.
  AND (SELECT bool_or(kept_rows -> name -> 'rows' <> lookup -> 'rows') FROM jsonb_each(CAST(:lookups AS jsonb)) AS own (name, lookup)) IS NOT TRUE
