-- Counts each topic's scheduled events that may be duplicates, because they may already have been emitted before the database was restored.
-- doubt_ends is the time until which their follow-up events also count as possible duplicates.
SELECT topic_name, count(*) AS events, to_char(max(due_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS last_due_at,
       outbox_doubt(max(inbox_doubt_ends(inbox_time(CAST(doubt || attributes AS json), 'outbox_doubt'), CAST(attributes AS json)))) ->> 'outbox_doubt' AS doubt_ends
FROM pubsub_outbox_scheduled, outbox_scheduled_doubt(scheduled_at, due_at)
WHERE (doubt || attributes) ->> 'outbox_doubt' IS NOT NULL
GROUP BY topic_name
ORDER BY topic_name
