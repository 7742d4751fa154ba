-- Returns what BigQuery has billed since midnight UTC for comparing the amounts of a topic's consumers.
SELECT coalesce(sum(bytes_billed), 0)
FROM reconcile_result
WHERE topic_name = :topic AND checked_at >= date_trunc('day', now(), 'UTC')
