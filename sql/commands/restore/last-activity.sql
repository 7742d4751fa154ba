-- Checks that the database really was restored to the given backup. If it was, it has no record of the consumer's work between the backup
-- and the time when the consumer was stopped. Returns the time of the consumer's last activity if it is in that range, and otherwise no
-- row.
SELECT to_char(activity AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
FROM greatest(
  (SELECT seen_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
  (SELECT max(created_at) FROM transactional_inbox WHERE consumer = :consumer AND created_at > :backup)) AS activity
WHERE activity > :backup
  AND activity <= coalesce(CAST(:stopped AS timestamptz), 'infinity')
