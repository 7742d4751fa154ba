-- Returns whether the message with this key has taken effect.
SELECT EXISTS (
  SELECT
  FROM transactional_inbox
  WHERE consumer = :consumer
    AND idempotency_key = :key)
