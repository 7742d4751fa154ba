-- Returns a call's stored response. begin.sql leaves out a large one, so that the consumer can first reserve memory for it.
SELECT answer
FROM transactional_inbox_call
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND answer IS NOT NULL
