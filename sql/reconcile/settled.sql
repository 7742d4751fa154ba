-- Returns the timestamp before which all BigQuery rows have been fully processed, so that their totals can be compared. Events emitted at or after
-- waiting_since count as not processed yet.
WITH source AS (
  SELECT source, max(started_at) AS last_run,
         -- read_at is the time up to which `produce` has read the source, except for rows that reached BigQuery late.
         max(started_at) FILTER (WHERE error IS NULL AND finished_at < :waiting_since) AS read_at,
         greatest(CAST(:lookback AS interval), (array_agg(watermark - since ORDER BY started_at DESC))[1]) AS lookback
  FROM produce_run
  WHERE topic_name = :topic AND backfill = ''
  GROUP BY source
),
scheduled AS (
  SELECT coalesce(read_at - lookback, 'epoch') AS until, lookback,
         -- A source with a schedule counts as up to date until its next run is overdue, however long ago it was last read.
         CASE WHEN overdue < interval '2 days' AND :waiting_since > now() - interval '2 days' THEN read_at END AS current_at
  FROM source
  LEFT JOIN (SELECT source, overdue FROM produce_schedule WHERE topic_name = :topic AND seen_at > now() - interval '2 days') AS own USING (source)
  -- Ignore sources that are no longer in use. Assume so if a source has no schedule, and its last run is two days older than the topic's.
  WHERE last_run > (SELECT max(last_run) FROM source) - interval '2 days' OR overdue IS NOT NULL
  UNION ALL
  -- If `produce` has never run for the topic, its events come from elsewhere, with an unknown delay. Allow at least a day for that delay.
  SELECT CAST(:waiting_since AS timestamptz) - lookback, lookback, NULL
  FROM greatest(CAST(:lookback AS interval), interval '1 day') AS lookback
  WHERE NOT EXISTS (TABLE source)
),
settled AS (
  SELECT date_trunc('second', least(min(until), (
           -- Stop comparing amounts where a recent `produce` run or backfill began to read, because its events may not have been applied yet. A run
           -- that is unfinished after two hours counts as crashed.
           SELECT min(since)
           FROM produce_run
           WHERE topic_name = :topic AND (backfill <> '' OR rows_queued > 0)
             AND coalesce(finished_at, started_at + interval '2 hours') >= :waiting_since))) AS until,
         max(lookback) AS lookback,
         coalesce(min(current_at), now()) AS current_at,
         coalesce(min(until) FILTER (WHERE current_at IS NULL), now()) AS others_until
  FROM scheduled
)
SELECT until AS settled, :moving + :waiting = 0 AS is_idle, is_quiet,
       :waiting > 0 OR greatest(current_at - until, now() - others_until) >= lookback + interval '2 days' AS is_behind,
       -- Source rows in the outbox's own database commit together with their events, so there is no need to allow time for late rows.
       CASE WHEN is_quiet AND :has_outbox AND NOT :is_separate THEN :waiting_since ELSE until END AS settled_in_postgres,
       coalesce(:cause, CASE
         WHEN :waiting > 0 THEN format('The consumer is down, has just come back, or is still applying old events. Events that wait for it: %s.', :waiting)
         WHEN (SELECT error IS NOT NULL FROM produce_run WHERE topic_name = :topic AND backfill = '' AND finished_at IS NOT NULL ORDER BY started_at DESC LIMIT 1)
           THEN 'The last run of produce has failed. Run the command produce-runs to see why.'
         WHEN :moving > 0 THEN format('Events in flight: %s.', :moving)
         WHEN :has_source THEN 'produce may not have read the newest rows yet.'
         ELSE 'The events of the newest rows may not have arrived yet.' END)
       || CASE WHEN until > :from THEN to_char(until AT TIME ZONE 'UTC', '" Only rows from before "YYYY-MM-DD"T"HH24:MI:SS"Z are final."')
               ELSE ' No part of this time range is final yet.' END AS cause
FROM settled, (SELECT :moving + :waiting = 0 AND reconcile_is_quiet()) AS database (is_quiet)
