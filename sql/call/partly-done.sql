-- Marks a call with several requests as partly done. Runs after one request has succeeded and before the next, in case the process dies.
UPDATE transactional_inbox_call
SET partly_done = true
WHERE consumer = :consumer
  AND idempotency_key = :key
  AND open_calls > 0
  AND :began = ANY (running)
