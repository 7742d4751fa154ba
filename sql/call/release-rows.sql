-- Deletes a call's cached SQL results after a request that had no effect, so that the retry reads current data. Keeps results that another attempt
-- uses.
UPDATE transactional_inbox_call
SET kept_rows = (
  SELECT jsonb_object_agg(name, lookup || jsonb_build_object('uses', uses))
  FROM jsonb_each(kept_rows) AS kept (name, lookup)
  CROSS JOIN LATERAL (SELECT CAST(lookup -> 'uses' AS int) - CAST(name = ANY (:names) AS int)) AS remaining (uses)
  WHERE uses > 0)
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND :began = ANY (running)
