-- For the command `inbox-history`, counts the external calls that the consumer will make or skip for the past events.
WITH stored AS (
  SELECT l.idempotency_key AS key, c.waived IS TRUE AS is_waived,
         -- If a stored message was copied from the outbox instead of delivered by Pub/Sub, its column "reason" starts with "Restored". All
         -- versions of Twinbox write this word, so never change it.
         c.consumer IS NOT NULL OR l.attempts + l.failures > 0 OR l.reason NOT LIKE 'Restored%' AS is_live
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN LATERAL (
    SELECT * FROM transactional_inbox_call WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key OFFSET 0) AS c ON true
  WHERE l.consumer = :consumer
    AND l.discarded_at IS NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = l.consumer AND idempotency_key = l.idempotency_key OFFSET 0)
)
SELECT count(*) FILTER (WHERE is_waived) AS waived,
       count(key) FILTER (WHERE NOT is_waived) AS called,
       count(key) FILTER (WHERE NOT is_waived AND is_live) AS live,
       count(*) FILTER (WHERE key IS NULL) AS without_key,
       (SELECT count(*)
        FROM history_key AS h
        WHERE EXISTS (SELECT FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = h.key OFFSET 0)) AS applied,
       (SELECT count(*)
        FROM transactional_inbox_call AS c
        WHERE consumer = :consumer AND waived
          AND NOT EXISTS (
            SELECT FROM transactional_inbox_dead_letter WHERE consumer = c.consumer AND dead_letter_key = 'key:' || c.idempotency_key OFFSET 0)
       ) AS unpublished_waived,
       (SELECT count(*)
        FROM history_key AS h
        WHERE NOT is_published AND NOT inbox_knows(:consumer, key)
          AND NOT EXISTS (SELECT FROM transactional_inbox_call WHERE consumer = :consumer AND idempotency_key = h.key OFFSET 0)
       ) AS unpublished_called
FROM stored
