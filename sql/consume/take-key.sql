-- Inserts a message key into the inbox, in the handler's transaction. Returns no row if the message is a duplicate. If another pod is
-- applying the same message, the insert waits for that pod's transaction, and succeeds if it rolls back.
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
  -- Turn lock_timeout off, because an SQL function in the handler could catch the timeout, and the message would count as applied without
  -- its effect. cancel-lock-waits.sql limits lock waits instead.
  set_config('lock_timeout', '0', true)
