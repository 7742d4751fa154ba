-- Counts each topic's scheduled events that are in doubt.
SELECT topic_name, count(*) AS events, to_char(max(due_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS last_due_at
FROM pubsub_outbox_scheduled, outbox_scheduled_doubt(scheduled_at, due_at)
WHERE (doubt || attributes) ->> 'outbox_doubt' IS NOT NULL
GROUP BY topic_name
ORDER BY topic_name
