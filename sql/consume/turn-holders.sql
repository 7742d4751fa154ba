-- Describes the sessions that hold a consumer's turn. PostgreSQL shows the details of another user's session only to a monitoring role.
SELECT coalesce(string_agg(concat_ws(', ', 'pid ' || pid, 'from ' || host(client_addr),
                                     state || ' for ' || date_trunc('second', clock_timestamp() - state_change)), '; '),
                'nobody by now')
FROM pg_locks
JOIN pg_stat_activity USING (pid)
WHERE locktype = 'advisory'
  AND granted
  AND datname = current_database()
  AND (classid, objid, objsubid) = (CAST(? AS oid), CAST(? AS oid), 2)
