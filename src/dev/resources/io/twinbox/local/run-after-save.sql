-- Summarizes a query's newest successful run since sample rows were saved, and returns the time range that lies before its lookback.
SELECT format('The query of %s has run: %s emitted, %s changed, %s rejected.', r.topic_name,
              -- An earlier run may have emitted the rows, even one that was under way when they were saved.
              (SELECT sum(rows_queued) FROM produce_run
               WHERE (topic_name, source, backfill) = (r.topic_name, r.source, '') AND finished_at >= :first_saved_at),
              -- Unlike rows_changed, this leaves out changes that have been accepted.
              (SELECT count(*) FROM produce_changed
               WHERE (topic_name, source) = (r.topic_name, r.source) AND last_seen_at >= :saved_at AND accepted_hash IS DISTINCT FROM payload_hash),
              r.rows_rejected) AS summary,
       CAST('epoch' AS timestamptz) AS since, w.beginning, r.since AS until, r.max_bytes_billed
FROM produce_run AS r
JOIN produce_watermark AS w USING (topic_name, source, backfill)
WHERE (topic_name, source, backfill) = (:topic, :source, '')
  AND r.started_at >= :saved_at AND r.finished_at IS NOT NULL AND r.error IS NULL
ORDER BY r.started_at DESC
LIMIT 1
