-- Lists the backfills that may have been under way during the backup. The audit trail has only their start, which is before the backup.
SELECT topic_name, source, beginning, until
FROM produce_watermark AS w
WHERE watermark < until
  AND EXISTS (SELECT FROM produce_run AS r
              WHERE (r.topic_name, r.source, r.backfill) = (w.topic_name, w.source, w.backfill)
                AND started_at > CAST(:backup AS timestamptz) - interval '7 days')
ORDER BY topic_name, source, beginning, until
