-- Returns the start of the time range that `reconcile` checks. Without --from, that is the start of the previous billing period. The range is
-- extended backwards to cover older totals that are not yet known to match.
WITH pair AS (
  SELECT min(since) FILTER (WHERE result = 'balanced') AS balanced,
         coalesce(max(until) FILTER (WHERE scheduled AND (result = 'balanced' AND unsettled = 0 OR accepted_at IS NOT NULL)),
                  min(since) FILTER (WHERE scheduled)) AS uncompared,
         (SELECT min(since) FROM reconcile_open WHERE consumer = :consumer AND name = r.name) AS different
  FROM reconcile_result AS r
  WHERE consumer = :consumer AND name = ANY (:pairs)
  GROUP BY name
)
SELECT origin, coalesce(:chosen_from, greatest(origin, least(:period, open))) AS from
FROM (SELECT least(:origin, min(balanced)), min(least(uncompared, different)) FROM pair) AS span (origin, open)
