-- Marks a republished event's external call as possibly made, because a database restore may have erased the record of an earlier call.
INSERT INTO transactional_inbox_call (consumer, idempotency_key, called_at)
SELECT :consumer, :key, CAST(:since AS timestamptz)
WHERE NOT EXISTS (
  SELECT
  FROM transactional_inbox
  WHERE consumer = :consumer
    AND idempotency_key = :key)
ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING
