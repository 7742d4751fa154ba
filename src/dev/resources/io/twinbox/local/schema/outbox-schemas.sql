-- Returns the schemas with Twinbox's tables, or with tables of their names. A schema is NULL unless it has a history of migrations that
-- belongs to the given user. Only a process that migrates knows what to do about those.
SELECT CASE WHEN bool_or(relname = 'twinbox_schema_history' AND pg_get_userbyid(relowner) = ?) THEN CAST(CAST(relnamespace AS regnamespace) AS text) END
FROM pg_class
WHERE relname IN ('twinbox_schema_history', 'pubsub_outbox', 'transactional_inbox')
GROUP BY relnamespace
