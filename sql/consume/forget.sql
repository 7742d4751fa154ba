-- Cleans up after earlier attempts, in the transaction that applies a message delivered by Pub/Sub. Deletes the message's stored copy and
-- the record of its call, if they exist. Returns the call's response.
WITH stored AS (
  DELETE FROM transactional_inbox_dead_letter
  WHERE consumer = :consumer
    AND dead_letter_key = 'key:' || :key
    -- Use num_nulls, because with IS NULL, PostgreSQL could scan a partial index instead of looking up the message key.
    AND num_nulls(discarded_at) = 1
)
DELETE FROM transactional_inbox_call
WHERE consumer = :consumer
  AND idempotency_key = :key
RETURNING answer, open_calls > 0 AS is_open
