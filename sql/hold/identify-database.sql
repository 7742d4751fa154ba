-- Returns a value that changes with every restore: restoring a dump recreates the inbox table, and other restores restart the server.
SELECT concat_ws(' ', oid, CAST(to_regclass('transactional_inbox') AS oid), pg_postmaster_start_time())
FROM pg_database
WHERE datname = current_database()
