-- Deletes the heartbeat of a stopping process, and all heartbeats older than 30 days. Newer ones must stay, because a process that finds its
-- heartbeat missing assumes that the database has been restored from a backup.
DELETE FROM twinbox_process
WHERE id = ? OR seen_at < now() - interval '30 days'
