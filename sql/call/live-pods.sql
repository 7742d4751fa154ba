-- Counts the consumer's other running processes, and how many of them have a lower id than this process.
SELECT count(*) AS others, count(*) FILTER (WHERE id < :process) AS before
FROM twinbox_process
WHERE part = 'consume' AND name = :consumer AND id <> :process AND seen_at > now() - interval '15 seconds'
