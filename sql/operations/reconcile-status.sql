-- Shows the differences for each pair of totals that the topic's consumers have. If a pair has no differences, it shows when the pair last
-- balanced. The amounts are shown as JSON.
SELECT s.consumer, s.name, s.state, verdict.checked_at, verdict.since, verdict.until, verdict.groups, verdict.differing,
       verdict.totals, verdict.examples, verdict.reason, s.balanced_at, s.unconfirmed_since,
       -- If the latest run of reconcile reached no verdict, for example because it failed, later_at, later_result and later_reason describe
       -- that run.
       later.checked_at AS later_at, later.result AS later_result, later.reason AS later_reason, later.id AS later_number,
       reconcile_report(CASE WHEN s.state = 'accepted' THEN (SELECT max(id) FROM reconcile_result WHERE (consumer, name) = (s.consumer, s.name) AND accepted_at IS NOT NULL)
                             ELSE s.verdict END) AS report
FROM reconcile_status() AS s
LEFT JOIN reconcile_result AS verdict ON verdict.id = s.verdict
LEFT JOIN reconcile_result AS later ON later.id = s.latest AND later.result NOT IN ('balanced', 'different')
WHERE s.consumer IN (SELECT consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)) OR starts_with(s.consumer, :topic || '/')
   OR :topic = '' AND :consumer = ''
ORDER BY s.consumer, s.name = '', s.name
