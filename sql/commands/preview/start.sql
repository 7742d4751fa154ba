-- Returns the limit on billed bytes for the preview's query, and the time range to read, by default that of the next run of produce.
WITH today AS (
  SELECT produce_billed_today(:topic, :source) + CAST(coalesce(sum(coalesce(bytes_billed, max_bytes_billed)), 0) AS bigint) AS billed
  FROM produce_preview
  WHERE topic_name = :topic AND source = :source AND started_at >= date_trunc('day', now(), 'UTC')
)
SELECT gen_random_uuid() AS id, least(:max_bytes, greatest(1, :max_bytes_per_day - billed)) AS max_bytes_billed,
       coalesce(given.since, produce_since(:produce_from, w.watermark, :lookback)) AS since,
       coalesce(given.until, '9000-01-01T00:00:00Z') AS until,
       CASE WHEN given.until IS NULL THEN coalesce(w.watermark, :produce_from) END AS watermark,
       (w.watermark > :produce_from) IS NOT TRUE AS is_first,
       coalesce(allowed.events, 0) AS allowed_events, coalesce(allowed.amount, 0) AS allowed_amount
FROM today
CROSS JOIN (SELECT CAST(:since AS timestamptz), CAST(:until AS timestamptz)) AS given (since, until)
LEFT JOIN produce_allowance AS allowed ON allowed.topic_name = :topic AND allowed.source = :source
LEFT JOIN produce_watermark AS w ON w.topic_name = :topic AND w.source = :source AND w.backfill = ''
