-- Records that the call of a republished event may already have been made, because a restore may have erased the record of the call.
INSERT INTO transactional_inbox_call (consumer, idempotency_key, called_at)
SELECT :consumer, :key, CAST(:since AS timestamptz)
WHERE NOT EXISTS (
  SELECT
  FROM transactional_inbox
  WHERE consumer = :consumer
    AND idempotency_key = :key)
ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO NOTHING
