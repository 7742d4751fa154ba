-- Records that a request of a call has succeeded before the next one is sent, in case the process dies.
UPDATE transactional_inbox_call
SET partly_done = true
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND open_calls > 0
  AND :began = ANY (running)
