-- Lists the latest runs of the topic's query, newest first.
-- @limit=20  The maximum number of rows to show
SELECT started_at, finished_at, rows_read, rows_queued, rows_rejected, bytes_billed, since, until, error, count(*) OVER () AS rows_without_limit
FROM produce_run
WHERE topic_name = :topic
  AND :source IN (source, '')
ORDER BY started_at DESC
LIMIT :limit
