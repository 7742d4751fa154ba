-- Returns how many events a backfill has emitted since it last ran to completion, including the events of failed runs, and their
-- amount. A run that has failed halfway counts with its whole amount.
WITH run AS (
  SELECT r.started_at, r.rows_queued, r.amount, r.until = w.until AND r.finished_at IS NOT NULL AND r.error IS NULL AS completed
  FROM produce_watermark AS w
  JOIN produce_run AS r USING (topic_name, source, backfill)
  WHERE topic_name = ? AND source = ? AND w.beginning = CAST(? AS timestamptz) AND w.until = CAST(? AS timestamptz)
)
SELECT coalesce(sum(rows_queued), 0) AS events, coalesce(sum(amount) FILTER (WHERE rows_queued > 0), 0) AS amount, 0 AS unreadable
FROM run
WHERE started_at > ALL (SELECT started_at FROM run WHERE completed)
