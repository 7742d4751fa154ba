-- Lists the running processes that ignore the hold or have not noticed it yet. If a consumer is given, lists only its processes.
SELECT DISTINCT format('%s of %s (%s)', part, name, process)
FROM twinbox_process, twinbox_hold
WHERE seen_at > now() - interval '15 seconds'
  AND (seen_at <= held_at OR beat IS NULL)
  AND CASE WHEN CAST(:consumer AS text) IS NULL THEN part <> 'produce' ELSE (part, name) = ('consume', :consumer) END
