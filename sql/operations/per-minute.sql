-- Counts, minute by minute, the events that the topic has published and that each of its consumers has applied.
-- @minutes=30  How many minutes to show, including the current minute
WITH span AS NOT MATERIALIZED (
  SELECT date_trunc('minute', now()) - (CAST(:minutes AS int) - 1) * interval '1 minute' AS since
),
line (what, name) AS (
  SELECT 'published', CAST(:topic AS text)
  UNION ALL
  SELECT 'applied', consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)
),
counted (what, name, minute, events) AS (
  SELECT 'published', topic_name, date_trunc('minute', done_at), count(*)
  FROM pubsub_outbox_done, span
  WHERE topic_name = :topic AND done_at >= since AND message_id IS NOT NULL
  GROUP BY 2, 3
  UNION ALL
  SELECT 'applied', consumer, date_trunc('minute', created_at), count(*)
  FROM transactional_inbox, span
  WHERE created_at >= since
  GROUP BY 2, 3
  UNION ALL
  -- Subtract discarded and erased messages, because their keys are in the inbox although they were not applied.
  SELECT 'applied', consumer, date_trunc('minute', discarded_at), -count(idempotency_key)
  FROM transactional_inbox_dead_letter, span
  WHERE discarded_at >= since
  GROUP BY 2, 3
)
SELECT minute, what, name, coalesce(sum(events), 0) AS events
FROM line
CROSS JOIN generate_series((TABLE span), now(), interval '1 minute') AS minute
LEFT JOIN counted USING (what, name, minute)
GROUP BY minute, what, name
ORDER BY minute, what DESC, name
