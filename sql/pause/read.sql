-- Returns the operator's pause for this process, if any. Commit the process's heartbeat (report.sql) first, so that a concurrent `pause` command
-- knows that it must wait for this process.
SELECT id, who, reason
FROM twinbox_pause
WHERE part = ? AND name = ?
