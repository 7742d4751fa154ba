-- Returns the bytes that BigQuery has billed since midnight UTC for a topic's `reconcile` queries.
SELECT coalesce(sum(bytes_billed), 0)
FROM reconcile_result
WHERE topic_name = :topic AND checked_at >= date_trunc('day', now(), 'UTC')
