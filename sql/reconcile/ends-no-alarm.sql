-- Returns why the result that was just recorded ends no alarm, or NULL if there is nothing to say.
SELECT CASE WHEN result <> :result THEN format('The totals named %s are not the deployed ones, so this result ends no alarm.', name)
            WHEN is_advisory AND result = 'balanced' AND EXISTS (SELECT FROM reconcile_open WHERE (consumer, name) = (r.consumer, r.name))
              THEN 'A run by hand ends no alarm. Wait for the nightly run, or follow the advice of the command overview.' END
FROM reconcile_result AS r
WHERE consumer = :consumer AND name = :name
ORDER BY checked_at DESC
LIMIT 1
