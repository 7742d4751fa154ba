-- Inserts a message key into the inbox, like take-key.sql, and returns whether an earlier stored message holds the message back.
INSERT INTO transactional_inbox AS i (consumer, idempotency_key)
VALUES (?, ?)
ON CONFLICT ON CONSTRAINT transactional_inbox_pkey DO NOTHING
RETURNING
  EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter
    WHERE consumer = i.consumer
      AND dead_letter_key = 'key:' || i.idempotency_key)
  OR EXISTS (
    SELECT
    FROM transactional_inbox_call
    WHERE consumer = i.consumer
      AND idempotency_key = i.idempotency_key) AS has_leftovers,
  EXISTS (
    SELECT
    FROM transactional_inbox_dead_letter
    WHERE consumer = i.consumer
      AND ordering_key = ?
      AND discarded_at IS NULL) AS held_back,
  set_config('lock_timeout', '0', true)
