-- Shows whether this database is on hold, because it may have been restored.
-- @age_seconds  How long the database has been on hold, or 0 if it is not on hold
SELECT coalesce(extract(EPOCH FROM now() - min(held_at)), 0) AS age_seconds
FROM twinbox_hold
