-- Returns whether a process has recently renewed the lease on the consumer's name, which happens every 10 seconds. Returns NULL if the
-- consumer has never run.
SELECT bool_or(seen_at > now() - interval '15 seconds')
FROM transactional_inbox_consumer
WHERE consumer = :consumer
