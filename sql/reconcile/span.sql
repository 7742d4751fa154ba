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
),
-- If no nightly run has confirmed any events yet, as without an outbox, go back to where the first one began.
unconfirmed AS (
  SELECT min(since) FROM reconcile_result WHERE consumer = :folder AND name = '' AND scheduled AND NOT EXISTS (TABLE followed)
),
-- A query that has just left a consumer's folder must find its faults again, because the consumer's next run ends their alarm.
inherited AS (
  SELECT min(since)
  FROM reconcile_result
  WHERE :has_query AND topic_name = :topic AND name = '' AND findings IS NOT NULL AND accepted_at IS NULL AND checked_at > now() - interval '7 days'
    AND NOT EXISTS (SELECT FROM reconcile_result WHERE consumer = :folder AND scheduled AND checked_at > now() - interval '50 hours')
)
SELECT origin, coalesce(:chosen_from, greatest(origin, least(:period, open, faulty, (TABLE followed), (TABLE unconfirmed), (TABLE inherited)))) AS from,
       :has_query AND EXISTS (SELECT FROM reconcile_open WHERE consumer = :topic || '/' || :source AND consumer <> :folder) AS query_had_faults,
       (SELECT max(until) FROM reconcile_open JOIN reconcile_result USING (consumer, name, checked_at) WHERE consumer = :consumer AND name = ANY (:pairs)) AS different_until,
       faulty IS NOT NULL AS had_faults, known_lost_at, first_checked_at, has_event_results
FROM (SELECT least(:origin, min(balanced)), min(least(uncompared, different)) FROM pair) AS span (origin, open),
     (SELECT min(since), min(first_lost_at) FROM reconcile_open WHERE consumer = :folder AND name = '') AS fault (faulty, known_lost_at),
     (SELECT min(checked_at), bool_or(name = '') IS TRUE FROM reconcile_result WHERE consumer = :folder) AS result (first_checked_at, has_event_results)
