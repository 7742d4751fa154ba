-- Lists the topics whose query has not completed a run since the restore. Its lost rows would come after later ones.
SELECT topic_name FROM produce_run WHERE backfill = '' AND started_at > CAST(:backup AS timestamptz) - interval '7 days'
UNION
-- Somebody may have started a run between two ticks, and the next tick may come after the doubt about its rows has ended.
SELECT topic_name FROM produce_schedule
EXCEPT
SELECT name FROM twinbox_pause WHERE part = 'produce'
EXCEPT
SELECT topic_name
FROM produce_run
WHERE backfill = '' AND finished_at IS NOT NULL AND error IS NULL
  AND started_at > coalesce((SELECT held_at FROM twinbox_hold WHERE cause <> 'operator'), CAST(:backup AS timestamptz))
ORDER BY 1
