-- Takes a message's key as take-key.sql does, after look-ahead.sql has found nothing. It returns no row, which is faster.
INSERT INTO transactional_inbox (consumer, idempotency_key)
SELECT ?, ?
WHERE set_config('lock_timeout', '0', true) IS NOT NULL
ON CONFLICT ON CONSTRAINT transactional_inbox_pkey DO NOTHING
