-- Lists the topic's dead events, oldest first. Pub/Sub rejected them too many times; they wait to be replayed or discarded.
-- If no topic is selected, it lists those of every topic.
-- @error_like=  Only events whose last error contains this text
-- @limit=100    At most this many
SELECT id, topic, attempts, last_error, ordering_key, created_at, count(*) OVER () AS rows_without_limit
FROM outbox_dead
WHERE :topic IN (topic, '')
  AND (last_error ILIKE '%' || :error_like || '%') IS NOT FALSE
ORDER BY created_at
LIMIT :limit
