-- Lists the topics for which `produce` has not completed a run since the restore. Until that run has emitted the lost events again, newer
-- events could overtake them.
SELECT topic_name FROM produce_run WHERE backfill = '' AND started_at > CAST(:backup AS timestamptz) - interval '7 days'
  AND topic_name || '/' || source NOT IN (SELECT name FROM twinbox_part WHERE part = 'produce' AND is_retired)
UNION
-- Also include topics that run rarely. Their lost events must be emitted again soon, because Twinbox marks events as possible duplicates for only 35
-- days after a restore. Even if no run was due since the backup, somebody may have started one by hand.
SELECT topic_name FROM produce_schedule
EXCEPT
SELECT name FROM twinbox_pause WHERE part = 'produce'
EXCEPT
SELECT topic_name
FROM produce_run
WHERE backfill = '' AND finished_at IS NOT NULL AND error IS NULL
  AND started_at > coalesce((SELECT held_at FROM twinbox_hold WHERE cause <> 'operator'), CAST(:backup AS timestamptz))
ORDER BY 1
