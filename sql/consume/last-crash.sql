-- Returns a time before which the consumer's last crash has happened, or no row. A process that stops in order deletes its heartbeat, and one that
-- runs renews it every 5 seconds. One that runs out of memory may miss heartbeats before it ends.
SELECT least(max(seen_at) + interval '1 minute', now())
FROM twinbox_process
WHERE part = 'consume' AND name = ? AND seen_at < now() - interval '7 seconds'
HAVING count(*) > 0
