-- Sums up the followed events for the table reconcile_result. It has one hash for each day's faults, so that accepted faults are still recognised
-- when the time range has moved on.
SELECT (SELECT string_agg(hash, ',')
        FROM (SELECT CAST(sum(hashtextextended(concat(id, done_at IS NULL, duplicated), 0)) AS text)
              FROM followed JOIN states ON state = progress
              WHERE kind = 'fault' OR progress IN ('applied', 'published') AND (duplicated OR changed)
              GROUP BY date_trunc('day', coalesce(watermark, done_at))) AS day (hash)) AS findings,
       min(done_at) FILTER (WHERE progress = 'lost') AS first_lost_at,
       min(least(CASE WHEN watermark >= :dated_from THEN watermark WHEN progress = 'unread' THEN :from END, done_at)) FILTER (WHERE kind = 'pending' OR progress = 'unread and due') AS pending_since,
       -- This corrects settled.sql, which could not know the unread rows yet.
       least(CAST(:settled AS timestamptz), date_trunc('second', min(unread) FILTER (WHERE :has_schedule))) AS settled,
       least(CAST(:applied_until AS timestamptz), min(coalesce(watermark, 'epoch')) FILTER (WHERE kind = 'pending')) AS applied_until,
       CASE WHEN :has_query THEN CAST(coalesce(min(unread), 'infinity') AS text) END AS unread_since,
       -- A custom message key is computed from the payload. Once that is deleted, nothing shows whether a lost event has arrived after all.
       :key_parts <> 'attributes.outbox_id' AND CAST(:known_lost_at AS timestamptz) IS NOT NULL
         AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic AND created_at <= :known_lost_at) AS is_unprovable
FROM followed
JOIN states ON state = progress
CROSS JOIN LATERAL (SELECT CASE WHEN progress LIKE 'unread%' AND watermark >= :dated_from THEN watermark END) AS row (unread)
