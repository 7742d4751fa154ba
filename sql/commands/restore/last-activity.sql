-- Detects that the operator may have connected to the old database instead of the restored one. Returns the time of the consumer's last activity
-- if it is later than the backup, because a restored database has no record of that time. Returns nothing if that activity is later than --stopped.
SELECT to_char(activity AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
FROM greatest(
  (SELECT seen_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
  (SELECT max(created_at) FROM transactional_inbox WHERE consumer = :consumer AND created_at > :backup)) AS activity
WHERE activity > :backup
  AND activity <= coalesce(CAST(:stopped AS timestamptz), 'infinity')
