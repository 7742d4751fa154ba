-- Returns the earliest watermark that produce or an unfinished backfill may read, and the database's time.
SELECT least(CAST(:produce_from AS timestamptz), min(watermark)) AS unread_from, now() AS read_at
FROM produce_watermark
WHERE topic_name = :topic
  AND source = :query_source
  AND watermark < coalesce(until, 'infinity')
