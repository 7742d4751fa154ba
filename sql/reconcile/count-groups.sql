-- Counts the groups that compare-amounts.sql has saved. The hash identifies what is wrong, so that a later run recognises what was accepted.
SELECT count(*) FILTER (WHERE state IN ('different', 'NaN')) AS differing, count(*) FILTER (WHERE state = 'left out') AS left_out,
       count(*) FILTER (WHERE state = 'earlier') AS earlier, count(*) FILTER (WHERE state = 'later') AS later,
       count(*) FILTER (WHERE state = 'NaN') > 0 AS has_nan,
       min(since) FILTER (WHERE is_stuck) AS stuck_since,
       (SELECT count(*) FROM twinbox_difference WHERE pair = :pair AND NOT is_left_out) AS differing_amounts,
       (SELECT sum(hashtextextended(concat_ws(' ', names, total, trim_scale(coalesce(postgres, 0) - coalesce(bigquery, 0))), 0))
        FROM twinbox_difference
        WHERE pair = :pair AND NOT is_left_out) AS hash
FROM twinbox_unequal
-- This is the third night, even if the first run began four hours late. A group may wait longer for a rare query's next run.
CROSS JOIN LATERAL (SELECT state = 'left out' AND since < now() - interval '44 hours' AND since < :settled) AS night (is_stuck)
