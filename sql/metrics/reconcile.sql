-- Shows whether reconcile has found the consumer's amounts balanced. Names of groups are user data, so they are not used as labels.
-- @differing_groups            Rows of the totals, such as one customer's sum, whose amounts differ. A row is counted until a later reconcile finds its time range balanced, or an operator accepts the difference
-- @failed                      1 if the last nightly reconcile failed with an error, or found events to repair. Returns to 0 when a later reconcile has a verdict and finds no such events, or an operator accepts them
-- @balanced_timestamp_seconds  When a run of reconcile last balanced
-- @unconfirmed_seconds         Time since the nightly reconcile was turned on, or last found nothing wrong, whichever is later. Exists only while the nightly reconcile is turned on (twinbox.reconcile.scheduled)
SELECT s.consumer, s.name AS pair,
       coalesce(verdict.differing, 0) AS differing_groups,
       CAST(s.state = 'failed' OR s.state IN ('different', 'overdue') AND (
         SELECT result = 'failed' FROM reconcile_result
         WHERE consumer = s.consumer AND name = s.name AND NOT is_advisory AND (scheduled OR result IN ('balanced', 'different'))
         ORDER BY checked_at DESC LIMIT 1) IS TRUE AS int) AS failed,
       extract(EPOCH FROM s.balanced_at) AS balanced_timestamp_seconds,
       extract(EPOCH FROM now() - s.unconfirmed_since) AS unconfirmed_seconds
FROM reconcile_status() AS s
LEFT JOIN reconcile_result AS verdict ON verdict.id = s.verdict
-- When `reconcile` checks a topic's query instead of a consumer, it stores the topic and source as the consumer's name, as in orders/shop.
WHERE s.consumer = :consumer OR :consumer = '' AND starts_with(s.consumer, :topic || '/')
   -- A query that has moved into this consumer's folder may have brought a fault along.
   OR (s.consumer, s.state) = (:topic || '/' || :source, 'failed')
