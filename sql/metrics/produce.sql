-- Shows how the runs of each BigQuery query have ended, and what they cost.
-- @last_success_timestamp_seconds  When the last successful run ended
-- @watermark_timestamp_seconds     How far the source has been read
-- @failing                         1 if the last run failed, otherwise 0
-- @overdue_seconds                 How long a scheduled run has been due, or 0. Only for sources that set twinbox.produce.schedule
-- @rejected_rows                   Rows of the source that cannot become events
-- @billed_bytes_today              What BigQuery has billed since midnight UTC, backfills and previews included
SELECT w.topic_name AS topic, w.source,
       extract(EPOCH FROM max(r.finished_at) FILTER (WHERE r.error IS NULL)) AS last_success_timestamp_seconds,
       extract(EPOCH FROM w.watermark) AS watermark_timestamp_seconds,
       CAST((array_agg(r.error IS NOT NULL ORDER BY r.started_at DESC) FILTER (WHERE r.finished_at IS NOT NULL))[1] AS int) AS failing,
       extract(EPOCH FROM w.overdue) AS overdue_seconds,
       coalesce(min(rejected), 0) AS rejected_rows,
       (SELECT coalesce(sum(b.bytes_billed), 0)
        FROM (SELECT topic_name, source, started_at, bytes_billed FROM produce_run
              UNION ALL SELECT topic_name, source, started_at, bytes_billed FROM produce_preview) AS b
        WHERE b.topic_name = w.topic_name
          AND b.source = w.source
          AND b.started_at >= date_trunc('day', now(), 'UTC')) AS billed_bytes_today
FROM (SELECT * FROM produce_watermark FULL JOIN produce_schedule USING (topic_name, source) WHERE until IS NULL) AS w
LEFT JOIN produce_run AS r USING (topic_name, source, backfill)
LEFT JOIN (SELECT topic_name, source, count(*) AS rejected FROM produce_reject GROUP BY 1, 2) AS j USING (topic_name, source)
WHERE w.topic_name || '/' || w.source NOT IN (SELECT name FROM twinbox_part WHERE part = 'produce' AND is_retired)
GROUP BY w.topic_name, w.source, w.watermark, w.overdue
