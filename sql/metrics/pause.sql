-- Shows which route sets an operator has paused in this database.
-- @age_seconds  How long a route set (consume, dispatch or produce) has been paused
SELECT part, name, extract(EPOCH FROM now() - paused_at) AS age_seconds
FROM twinbox_pause
