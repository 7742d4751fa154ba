-- Counts the scheduled events that have not been emitted yet, for every topic in the database.
-- @events           Scheduled events, whether they are due or not
-- @overdue_seconds  The longest time that a scheduled event has been due without being emitted yet
SELECT topic, coalesce(events, 0) AS events,
       (SELECT coalesce(extract(EPOCH FROM now() - min(greatest(due_at, scheduled_at))), 0)
        FROM pubsub_outbox_scheduled
        WHERE topic_name = topic AND due_at <= now()) AS overdue_seconds
FROM (SELECT topic_name, count(*) FROM pubsub_outbox_scheduled GROUP BY topic_name) AS scheduled (topic, events)
FULL JOIN (SELECT CAST(:topic AS text)) AS own (topic) USING (topic)
