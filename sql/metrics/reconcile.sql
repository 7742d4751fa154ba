-- Whether the consumer's amounts match BigQuery's. Groups are users' text, so none becomes a label.
-- @differing_groups            Groups whose amounts differ between BigQuery and the consumer, until a later run balances
-- @balanced_timestamp_seconds  When a run of reconcile last balanced
-- @unconfirmed_seconds         Time since a scheduled run last balanced or, if that is shorter, since twinbox.reconcile.scheduled was set. Absent without that setting
SELECT s.consumer, s.name AS pair,
       coalesce(verdict.differing, 0) AS differing_groups,
       extract(EPOCH FROM s.balanced_at) AS balanced_timestamp_seconds,
       extract(EPOCH FROM now() - s.unconfirmed_since) AS unconfirmed_seconds
FROM reconcile_status() AS s
LEFT JOIN reconcile_result AS verdict ON verdict.id = s.verdict
WHERE s.consumer = :consumer
