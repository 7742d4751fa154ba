-- Lists the topics for which produce has not completed a run since the restore. Their lost events would be emitted after newer events.
SELECT topic_name FROM produce_run WHERE backfill = '' AND started_at > CAST(:backup AS timestamptz) - interval '7 days'
UNION
-- Include every topic with a schedule, even if it has not run recently. The restore may have erased a manual run, whose rows will be
-- emitted again. They are marked as possible duplicates only within 35 days of the restore, and the next scheduled run may be later.
SELECT topic_name FROM produce_schedule
EXCEPT
SELECT name FROM twinbox_pause WHERE part = 'produce'
EXCEPT
SELECT topic_name
FROM produce_run
WHERE backfill = '' AND finished_at IS NOT NULL AND error IS NULL
  AND started_at > coalesce((SELECT held_at FROM twinbox_hold WHERE cause <> 'operator'), CAST(:backup AS timestamptz))
ORDER BY 1
