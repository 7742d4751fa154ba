-- Lists the topic's changed rows that nobody has accepted, newest first. These rows were not emitted, because an event with the same event_key
-- and another payload or other attributes already exists. A row with refused_due_at was scheduled again for another time, or after its
-- event had been cancelled or emitted. If no topic is selected, the list covers every topic.
-- @limit=100  The maximum number of rows to show
SELECT event_key, last_seen_at, times_seen, refused_due_at, source, topic_name AS topic, id, count(*) OVER () AS rows_without_limit
FROM produce_changed
WHERE :topic IN (topic_name, '')
  AND accepted_hash IS DISTINCT FROM payload_hash
ORDER BY last_seen_at DESC, event_key
LIMIT :limit
