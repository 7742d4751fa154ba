-- Whether this database is held, because it may have been restored.
-- @age_seconds  How long consume and dispatch have been held, or 0
SELECT coalesce(extract(EPOCH FROM now() - min(held_at)), 0) AS age_seconds
FROM twinbox_hold
