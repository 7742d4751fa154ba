-- Returns a value that every restore changes: one from a dump creates the table again, and any other starts a server.
SELECT concat_ws(' ', oid, CAST(to_regclass('transactional_inbox') AS oid), pg_postmaster_start_time())
FROM pg_database
WHERE datname = current_database()
