-- Lists what is paused in this database, with the number of processes that have confirmed it, and those that are still running.
SELECT part, name, paused_at, who, reason, confirmed, still_running, not_responding
FROM twinbox_pause_status
ORDER BY part, name
