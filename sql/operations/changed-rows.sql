-- Lists the topic's changed rows that nobody has accepted, newest first. They were not sent, because their event_key is known with another payload.
-- If no topic is selected, it lists those of every topic.
-- @limit=100  At most this many
SELECT event_key, last_seen_at, times_seen, source, topic_name AS topic, id, count(*) OVER () AS rows_without_limit
FROM produce_changed
WHERE :topic IN (topic_name, '')
  AND accepted_hash IS DISTINCT FROM payload_hash
ORDER BY last_seen_at DESC, event_key
LIMIT :limit
