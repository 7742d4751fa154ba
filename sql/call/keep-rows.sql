-- Keeps the rows of lookups with their call, before a request or the response depends on them.
-- Changes nothing if another attempt has kept other rows, or has overtaken this one, which may then have read the message's own effect.
UPDATE transactional_inbox_call
SET kept_rows = coalesce(kept_rows, '{}') || (
  SELECT jsonb_object_agg(name, lookup || jsonb_build_object('uses', coalesce(CAST(kept_rows -> name -> 'uses' AS int), 0) + 1))
  FROM jsonb_each(CAST(:lookups AS jsonb)) AS own (name, lookup))
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND open_calls > 0
  AND :began = ANY (running)
  -- NOT EXISTS would become a join, which PostgreSQL does not run again after it has waited for another attempt's update.
  AND (SELECT bool_or(kept_rows -> name -> 'rows' <> lookup -> 'rows') FROM jsonb_each(CAST(:lookups AS jsonb)) AS own (name, lookup)) IS NOT TRUE
