-- Returns how many connections the server and this database allow users who are not superusers.
SELECT least(CAST(current_setting('max_connections') AS int) - CAST(current_setting('superuser_reserved_connections') AS int), nullif(datconnlimit, -1))
FROM pg_database
WHERE datname = current_database()
