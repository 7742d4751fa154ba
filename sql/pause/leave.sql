-- Deletes the heartbeat of a process that is stopping, and heartbeats that crashes left over 30 days ago. Newer heartbeats must stay,
-- because a process that cannot find its heartbeat after an outage puts the database on hold.
DELETE FROM twinbox_process
WHERE id = ? OR seen_at < now() - interval '30 days'
