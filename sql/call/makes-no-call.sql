-- Returns whether a fresh message would make no call even if the service were back: it has taken effect, or waits behind a message of
-- its ordering key that is dead or has failed for other reasons. One attempt proves nothing: it may still be running.
SELECT EXISTS (
    SELECT
    FROM transactional_inbox
    WHERE consumer = :consumer
      AND idempotency_key = :key)
  OR (
    SELECT due_at = 'infinity' OR attempts > 1
    FROM transactional_inbox_dead_letter
    WHERE consumer = :consumer
      AND ordering_key = :orderingKey
      AND discarded_at IS NULL
    ORDER BY id
    LIMIT 1) IS TRUE
