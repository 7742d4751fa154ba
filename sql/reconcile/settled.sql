-- Returns the BigQuery timestamp before which amounts are final: every earlier row has been emitted, and its event is no longer in flight.
-- Events that were emitted at or after waiting_since may still be in flight.
WITH source AS (
  SELECT source, max(started_at) AS last_run,
         -- After a successful run of `produce`, only rows that arrive late in BigQuery (within the lookback period) can still be unread.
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
  -- Ignore retired sources, which have no schedule and last ran over two days before the topic's latest run.
  WHERE last_run > (SELECT max(last_run) FROM source) - interval '2 days' OR overdue IS NOT NULL
  UNION ALL
  -- If `produce` has never run for the topic in this database, something else emits its events. Allow them at least a day to arrive.
  SELECT CAST(:waiting_since AS timestamptz) - lookback, lookback, NULL
  FROM greatest(CAST(:lookback AS interval), interval '1 day') AS lookback
  WHERE NOT EXISTS (TABLE source)
),
settled AS (
  SELECT date_trunc('second', least(min(until), (
           -- A recent run of `produce`, such as a backfill, may have emitted events for old rows. They may not have been applied yet, so treat
           -- amounts as final only before the time range that the run read. A run that is unfinished after two hours counts as crashed.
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
       -- If the source rows and the outbox share a database, a row and its event commit together, so no lookback is needed.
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
