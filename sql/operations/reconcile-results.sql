-- Lists what reconcile has found when it compared the amounts of the topic's consumers, newest first.
-- @limit=20  The maximum number of rows to show
SELECT checked_at, consumer, name, result, differing, since, until, scheduled, groups,
       reconcile_describe(totals) AS totals, reconcile_describe(examples) AS differences, reason, bytes_billed,
       count(*) OVER () AS rows_without_limit
FROM reconcile_result
WHERE consumer IN (SELECT consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)) OR starts_with(consumer, :topic || '/')
   OR :topic = '' AND :consumer = ''
ORDER BY checked_at DESC
LIMIT :limit
