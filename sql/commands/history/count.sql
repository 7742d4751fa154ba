-- Counts the topic's past events by where their payload is: in the outbox, only in BigQuery, or missing.
SELECT count(*) FILTER (WHERE seq IS NOT NULL) AS in_outbox,
       count(*) FILTER (WHERE seq IS NULL AND line IS NOT NULL) AS in_big_query,
       count(*) FILTER (WHERE has_changed) AS changed,
       count(*) FILTER (WHERE coalesce(seq, line) IS NULL) AS missing,
       to_char(max(emitted_at) FILTER (WHERE coalesce(seq, line) IS NULL) AT TIME ZONE 'UTC' + interval '1 second',
               'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS complete_from,
       count(*) FILTER (WHERE is_ordered) AS ordered,
       coalesce(max(batch), -1) AS last_batch
FROM history
WHERE message_id IS NOT NULL
