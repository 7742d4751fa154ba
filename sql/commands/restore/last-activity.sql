-- Returns the time of the consumer's last activity, if that was after the given backup and before the consumer was stopped. A result means
-- that the database was not really restored to that backup.
SELECT to_char(activity AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
FROM greatest(
  (SELECT seen_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
  (SELECT max(created_at) FROM transactional_inbox WHERE consumer = :consumer AND created_at > :backup)) AS activity
WHERE activity > :backup
  AND activity <= coalesce(CAST(:stopped AS timestamptz), 'infinity')
