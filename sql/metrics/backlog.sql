-- Estimates how far the consumer is behind its topic's outbox, as the operation overview does.
-- @age_seconds  The age of the oldest recent event that the consumer has not received, or 0. Only for consumers with the default message key
SELECT CAST(:consumer AS text) AS consumer, coalesce(extract(EPOCH FROM now() - min(since)), 0) AS age_seconds
FROM inbox_not_received(:topic, ARRAY[CAST(:consumer AS text)])
HAVING :consumer <> '' AND :key_parts = 'attributes.outbox_id'
