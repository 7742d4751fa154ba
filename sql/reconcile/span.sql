-- Returns the start of the time range that `reconcile` checks. Without --from, that is the start of the previous billing period. The range is
-- extended backwards to cover older totals that are not yet known to match, and events that were faulty or pending.
WITH pair AS (
  SELECT min(since) FILTER (WHERE result = 'balanced') AS balanced,
         coalesce(max(until) FILTER (WHERE scheduled AND (result = 'balanced' AND unsettled = 0 OR accepted_at IS NOT NULL)),
                  min(since) FILTER (WHERE scheduled)) AS uncompared,
         (SELECT min(since) FROM reconcile_open WHERE consumer = :consumer AND name = r.name) AS different
  FROM reconcile_result AS r
  WHERE consumer = :consumer AND name = ANY (:pairs)
  GROUP BY name
),
-- The results for a folder's events have the empty name. Their column "until" is the time of the oldest event that was pending.
followed AS (
  SELECT date_trunc('day', until, 'UTC')
  FROM reconcile_result
  WHERE consumer = :folder AND name = '' AND scheduled AND unsettled = 0 AND (result = 'balanced' OR is_excused OR accepted_at IS NOT NULL)
  ORDER BY checked_at DESC
  LIMIT 1
)
SELECT origin, coalesce(:chosen_from, greatest(origin, least(:period, open, faulty, (TABLE followed)))) AS from,
       faulty IS NOT NULL AS had_faults, known_lost_at, first_checked_at, has_event_results
FROM (SELECT least(:origin, min(balanced)), min(least(uncompared, different)) FROM pair) AS span (origin, open),
     (SELECT min(since), min(first_lost_at) FROM reconcile_open WHERE consumer = :folder AND name = '') AS fault (faulty, known_lost_at),
     (SELECT min(checked_at), bool_or(name = '') IS TRUE FROM reconcile_result WHERE consumer = :folder) AS result (first_checked_at, has_event_results)
