-- Lists the rejected rows, which the topic's query returned but which cannot become events. Shows the reason for each, newest first.
-- To see a row, pass its id to the operation payload.
-- @limit=100  The maximum number of rows to show
SELECT event_key, reason, last_seen_at, watermark, id, count(*) OVER () AS rows_without_limit
FROM produce_reject
WHERE topic_name = :topic
  AND :source IN (source, '')
ORDER BY last_seen_at DESC
LIMIT :limit
