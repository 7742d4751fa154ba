-- Returns when the consumer last used this database, if that was between the backup and the consumer's stop. A restored database has no
-- activity in that time range, so a row suggests that the database was not restored to this backup.
SELECT to_char(activity AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
FROM greatest(
  (SELECT seen_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
  (SELECT max(created_at) FROM transactional_inbox WHERE consumer = :consumer AND created_at > :backup)) AS activity
WHERE activity > :backup
  AND activity <= coalesce(CAST(:stopped AS timestamptz), 'infinity')
