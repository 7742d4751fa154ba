-- Deletes a batch of the topic's published or discarded events whose retention period is over. Their ids stay in pubsub_outbox_done. A
-- maintain process without a topic cleans up all topics that have no maintain process of their own.
WITH retention AS (
  SELECT now() - greatest(CAST(:#${properties:twinbox.maintain.payload-retention} AS interval), max(retention)) AS cutoff
  FROM twinbox_retention
  WHERE topic_name = :#${properties:topic.name}
)
DELETE FROM pubsub_outbox
WHERE seq IN (
  SELECT o.seq
  FROM pubsub_outbox AS o
  WHERE (o.topic_name = :#${properties:topic.name}
         OR :#${properties:topic.name} = '' AND o.topic_name NOT IN (SELECT topic_name FROM twinbox_retention))
    AND o.created_at < (SELECT cutoff FROM retention)
    -- Look up each event by id, because pubsub_outbox_done keeps its rows forever and is too large to scan.
    AND (SELECT d.done_at FROM pubsub_outbox_done AS d WHERE d.id = o.id) < (SELECT cutoff FROM retention)
    -- Keep an event that is waiting to be republished, because dispatch needs its payload.
    AND NOT EXISTS (SELECT FROM pubsub_outbox_queue AS q WHERE q.seq = o.seq)
  ORDER BY o.created_at
  LIMIT 1000
  FOR UPDATE SKIP LOCKED)
