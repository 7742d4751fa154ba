-- Returns whether any schema has Twinbox's tables, or tables with their names. Only a process that migrates knows what to do about those.
SELECT EXISTS (SELECT FROM pg_class WHERE relname IN ('twinbox_schema_history', 'pubsub_outbox', 'transactional_inbox'))
