-- Returns the operator's pause that applies to this process, if any. Run this only after the process's heartbeat (report.sql) has
-- committed. Then, if a pause begins just after this query, the command pause sees the heartbeat and waits for this process to stop.
SELECT id, who, reason
FROM twinbox_pause
WHERE part = ? AND name = ?
