-- Lists the running processes that are unaware that the database is on hold after a restore. A given consumer narrows the list.
SELECT DISTINCT format('%s of %s (%s)', part, name, process)
FROM twinbox_process, twinbox_hold
WHERE seen_at > now() - interval '15 seconds'
  AND (seen_at <= held_at OR beat IS NULL)
  AND CASE WHEN CAST(:consumer AS text) IS NULL THEN part <> 'produce' ELSE (part, name) = ('consume', :consumer) END
