-- Shows whether payloads are deleted on time, for every topic in the database. A topic without a maintain process has the default retention.
-- @overdue_seconds  How long ago the oldest payload should have been deleted
WITH maintain AS (
  SELECT topic_name, consumer, retention FROM twinbox_retention
  UNION
  SELECT :topic, :consumer, CAST(:payload_retention AS interval)
),
topic AS (
  SELECT topic_name, max(retention) AS retention FROM maintain GROUP BY topic_name
),
others AS (
  SELECT coalesce(max(retention), '31 days') AS retention FROM topic WHERE topic_name = ''
),
done AS NOT MATERIALIZED (
  SELECT o.topic_name, o.created_at, (SELECT done_at FROM pubsub_outbox_done WHERE id = o.id) AS done_at
  FROM pubsub_outbox AS o
  WHERE NOT EXISTS (SELECT FROM pubsub_outbox_queue AS q WHERE q.seq = o.seq)
),
oldest AS (
  SELECT t.topic_name,
         (SELECT done_at + t.retention
          FROM done
          WHERE topic_name = t.topic_name AND created_at < now() - t.retention AND done_at < now() - t.retention
          ORDER BY created_at
          LIMIT 1) AS due_at
  FROM topic AS t
  UNION ALL
  (SELECT topic_name, done_at + (TABLE others)
   FROM done
   WHERE topic_name NOT IN (SELECT topic_name FROM topic) AND created_at < now() - (TABLE others) AND done_at < now() - (TABLE others)
   ORDER BY created_at
   LIMIT 1)
  UNION ALL
  SELECT coalesce(m.topic_name, 'consumer ' || consumer), l.discarded_at + coalesce(m.retention, r.retention, '31 days')
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN maintain AS m USING (consumer)
  LEFT JOIN twinbox_retirement AS r ON (r.part, r.name) = ('consume', consumer)
  WHERE l.discarded_at IS NOT NULL AND l.erased_at IS NULL
)
SELECT topic_name AS topic, greatest(extract(EPOCH FROM now() - min(due_at)), 0) AS overdue_seconds
FROM oldest
GROUP BY topic_name
