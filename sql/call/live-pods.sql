-- Counts the consumer's other live processes, and those of them that come before this one.
SELECT count(*) AS others, count(*) FILTER (WHERE id < :process) AS before
FROM twinbox_process
WHERE part = 'consume' AND name = :consumer AND id <> :process AND seen_at > now() - interval '15 seconds'
