-- Counts each topic's scheduled events that are in doubt, which means that they may already have been emitted before the restore. Events
-- that their handlers emit are in doubt too, until the time in doubt_ends.
SELECT topic_name, count(*) AS events, to_char(max(due_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS last_due_at,
       outbox_doubt(max(inbox_doubt_ends(inbox_time(CAST(doubt || attributes AS json), 'outbox_doubt'), CAST(attributes AS json)))) ->> 'outbox_doubt' AS doubt_ends
FROM pubsub_outbox_scheduled, outbox_scheduled_doubt(scheduled_at, due_at)
WHERE (doubt || attributes) ->> 'outbox_doubt' IS NOT NULL
GROUP BY topic_name
ORDER BY topic_name
