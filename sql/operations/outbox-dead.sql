-- Lists the topic's dead events, oldest first. Pub/Sub has rejected them too many times, and they stay in the outbox until you replay or
-- discard them. If no topic is selected, the list covers every topic.
-- @error_like=  Only events whose last error contains this text
-- @limit=100    The maximum number of rows to show
SELECT id, (twinbox_event_name(id, NULL)).*, topic, attempts, last_error, ordering_key, created_at, count(*) OVER () AS rows_without_limit
FROM outbox_dead
WHERE :topic IN (topic, '')
  AND (last_error ILIKE '%' || :error_like || '%') IS NOT FALSE
ORDER BY created_at
LIMIT :limit
