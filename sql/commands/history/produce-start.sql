-- Returns the earliest BigQuery row timestamp that `produce` or an unfinished backfill may still read, and the current time.
SELECT least(CAST(:produce_from AS timestamptz), min(watermark)) AS unread_from, now() AS read_at
FROM produce_watermark
WHERE topic_name = :topic
  AND source = :query_source
  AND watermark < coalesce(until, 'infinity')
