-- Deletes the row of a process that ends, and those that crashes have left behind. A process that misses its row after an outage holds the database.
DELETE FROM twinbox_process
WHERE id = ? OR seen_at < now() - interval '30 days'
