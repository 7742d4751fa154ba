-- Returns the pause of a route set, if any. Runs after the heartbeat (report.sql) has committed, so if this query misses a new pause, the
-- pause command sees the heartbeat and waits for this process.
SELECT id, who, reason
FROM twinbox_pause
WHERE part = ? AND name = ?
