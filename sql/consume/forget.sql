-- Deletes the stored copy and the call of a fresh message whose key is new, in the transaction of its effect, and returns the call.
WITH stored AS (
  DELETE FROM transactional_inbox_dead_letter
  WHERE consumer = :consumer
    AND dead_letter_key = 'key:' || :key
    -- IS NULL would let PostgreSQL read a partial index instead of looking up the key.
    AND num_nulls(discarded_at) = 1
)
DELETE FROM transactional_inbox_call
WHERE consumer = :consumer
  AND idempotency_key = :key
RETURNING answer, open_calls > 0 AS is_open
