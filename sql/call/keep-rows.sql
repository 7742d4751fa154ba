-- Saves the results of a call's SQL queries, so that a retry sends the same request. Does nothing if a concurrent attempt has saved different
-- results, or has already finished. In the latter case, its handler may have changed the queried rows.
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
