-- Whether the consumer's amounts are as expected. Groups are users' text, so none becomes a label.
-- @differing_groups            Groups whose amounts differ, until a run that covers them balances, or an operator accepts them
-- @failed                      1 if the last scheduled run has failed, and no run has had a verdict since
-- @balanced_timestamp_seconds  When a run of reconcile last balanced
-- @unconfirmed_seconds         Time since a scheduled run last balanced or, if that is shorter, since twinbox.reconcile.scheduled was set. Absent without that setting
SELECT s.consumer, s.name AS pair,
       coalesce(verdict.differing, 0) AS differing_groups,
       coalesce((SELECT CAST(result = 'failed' AS int) FROM reconcile_result
                 WHERE consumer = s.consumer AND name = s.name AND (scheduled OR result IN ('balanced', 'different'))
                 ORDER BY checked_at DESC LIMIT 1), 0) AS failed,
       extract(EPOCH FROM s.balanced_at) AS balanced_timestamp_seconds,
       extract(EPOCH FROM now() - s.unconfirmed_since) AS unconfirmed_seconds
FROM reconcile_status() AS s
LEFT JOIN reconcile_result AS verdict ON verdict.id = s.verdict
WHERE s.consumer = :consumer
