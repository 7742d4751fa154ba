-- Takes a message's key in the transaction of its effect. No row if the message is a duplicate.
-- While another pod is handling the same message, this waits for it: the key is new if that rolls back.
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
  -- A handler's function could catch the timeout and skip its work. cancel-lock-waits.sql ends its waits instead.
  set_config('lock_timeout', '0', true)
