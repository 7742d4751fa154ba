-- Checks the backup time that the operator has given. Returns the time of the consumer's last activity if it is later than the backup, which shows
-- that the backup time is wrong. Returns nothing if that activity is later than --stopped.
SELECT to_char(activity AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
FROM greatest(
  (SELECT seen_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
  (SELECT max(created_at) FROM transactional_inbox WHERE consumer = :consumer AND created_at > :backup)) AS activity
WHERE activity > :backup
  AND activity <= coalesce(CAST(:stopped AS timestamptz), 'infinity')
