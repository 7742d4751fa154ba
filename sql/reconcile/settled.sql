-- Returns the timestamp before which all BigQuery rows have been fully processed, so that their totals can be compared. Events emitted at or after
-- waiting_since count as not processed yet.
WITH source AS (
  SELECT source, max(started_at) AS last_run,
         -- read_at is the time up to which `produce` has read the source, except for rows that reached BigQuery late.
         max(started_at) FILTER (WHERE error IS NULL AND finished_at < :waiting_since) AS read_at,
         greatest(CAST(:lookback AS interval), (array_agg(watermark - since ORDER BY started_at DESC))[1]) AS lookback,
         bool_and(newest <= greatest(since, '2000-01-01Z')) AS is_undated
  FROM produce_run
  WHERE topic_name = :topic AND backfill = '' AND topic_name || '/' || source NOT IN (SELECT name FROM twinbox_part WHERE part = 'produce' AND is_retired)
  GROUP BY source
  UNION ALL
  -- A query that waits for its first run has read nothing, and is not behind.
  SELECT source, NULL, 'epoch', CAST(:lookback AS interval), NULL
  FROM produce_schedule AS s
  WHERE topic_name = :topic AND NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source, backfill) = (s.topic_name, s.source, ''))
),
-- If services emit to the topic too, allow a day for their events.
services AS (
  SELECT CAST(:waiting_since AS timestamptz) - interval '1 day' AS until, max(done_at) AS newest
  FROM pubsub_outbox_done
  WHERE topic_name = :topic AND done_at >= :from AND source NOT IN (SELECT source FROM produce_watermark)
  HAVING count(*) > 0
),
-- Between the runs of a scheduled query, its nightly `reconcile` shows up to which time no row is waiting. Amounts can then be compared right up to
-- the last run, and beyond it if services emit to the topic too. That `reconcile` sees no rows if the watermarks are ids.
confirmed AS (
  SELECT source, checked_at, least(until, checked_at - lookback, greatest(read_at, (SELECT until FROM services))) AS complete_until
  FROM source AS s
  JOIN produce_schedule USING (source)
  CROSS JOIN LATERAL (SELECT until, checked_at FROM reconcile_result
                      WHERE consumer = CASE WHEN :has_query AND s.source = :source THEN :folder ELSE :topic || '/' || s.source END AND name = '' AND scheduled
                        AND unsettled = 0 AND is_excused IS NOT NULL AND (result = 'balanced' OR is_excused)
                      ORDER BY checked_at DESC LIMIT 1) AS nightly
  WHERE topic_name = :topic AND read_at IS NOT NULL
    AND NOT EXISTS (SELECT FROM produce_watermark WHERE (topic_name, source) = (:topic, s.source) AND watermark > 'epoch' AND watermark < '2000-01-01Z')
),
scheduled AS (
  SELECT greatest(coalesce(read_at - lookback, 'epoch'), complete_until) AS until, lookback, read_at, source,
         -- A source with a schedule counts as up to date until its next run is overdue, however long ago it was last read.
         CASE WHEN overdue < interval '2 days' AND :waiting_since > now() - interval '2 days' THEN read_at END AS current_at,
         -- Without a recent confirmation, a query that has not run for a day would keep the services' newer events from being compared.
         CASE WHEN (checked_at > now() - interval '50 hours') IS NOT TRUE AND read_at < CAST(:waiting_since AS timestamptz) - interval '26 hours'
              THEN (SELECT until FROM services WHERE newest > read_at - lookback) END AS services_until
  FROM source
  LEFT JOIN confirmed USING (source)
  LEFT JOIN (SELECT source, overdue FROM produce_schedule WHERE topic_name = :topic AND seen_at > now() - interval '2 days') AS own USING (source)
  -- Ignore sources that are no longer in use. Assume so if a source has no schedule, and its last run is two days older than the topic's.
  WHERE last_run > (SELECT max(last_run) FROM source) - interval '2 days' OR overdue IS NOT NULL
  UNION ALL
  -- If `produce` has never run for the topic, its events come from elsewhere, with an unknown delay. Allow at least a day for that delay.
  SELECT CAST(:waiting_since AS timestamptz) - lookback, lookback, NULL, NULL, NULL, NULL
  FROM greatest(CAST(:lookback AS interval), interval '1 day') AS lookback
  WHERE NOT EXISTS (TABLE source)
),
-- Stop comparing amounts where a recent `produce` run or backfill began to read, because its events may not have been applied yet. A run that is
-- unfinished after two hours counts as crashed.
recent AS (
  SELECT min(since)
  FROM produce_run
  WHERE topic_name = :topic AND (backfill <> '' OR rows_queued > 0) AND coalesce(finished_at, started_at + interval '2 hours') >= :waiting_since
),
-- A table that is loaded each night gets rows that are dated before the last run. Stop at the oldest unread row that this command, or else the
-- query's nightly `reconcile`, has found. If that result is over two hours old, more rows may have been loaded since. Then stop at the newest row
-- that was read, or three days ago if that is later, unless the operator has passed --until or --final.
-- For the folder's own query, findings.sql knows the unread rows exactly.
unread AS (
  SELECT min(least(unread_since, CASE WHEN (checked_at > now() - interval '2 hours' OR :needs_newest) IS NOT TRUE THEN trusted END))
  FROM source
  JOIN produce_schedule AS s USING (source)
  LEFT JOIN LATERAL (SELECT checked_at, unread_since
                     FROM reconcile_result
                     WHERE topic_name = :topic AND unread_since IS NOT NULL AND checked_at > greatest(read_at, now() - interval '26 hours')
                       AND (consumer = :topic || '/' || s.source OR NOT starts_with(consumer, :topic || '/'))
                     UNION ALL
                     SELECT clock_timestamp(), time FROM unnest(:checked_queries, CAST(:unread_times AS timestamptz[])) AS found (query, time)
                     WHERE query = :topic || '/' || s.source
                     ORDER BY checked_at DESC LIMIT 1) AS nightly ON true,
       -- An open difference can only end if its time range is compared again.
       greatest((SELECT max(newest) + interval '1 second' FROM produce_run WHERE topic_name = :topic AND backfill = ''),
                (SELECT until FROM services), now() - interval '3 days', CAST(:different_until AS timestamptz)) AS trusted
  WHERE s.topic_name = :topic AND read_at > 'epoch' AND NOT is_undated AND NOT (:has_query AND source = :source)
),
-- Every row before this time has been read, according to this command or the query's nightly `reconcile` of the last two hours. Rows after the
-- newest one that was read may still appear, and so may more rows of the same day if the watermark is a date. findings.sql adds the folder's own query.
all_read AS (
  SELECT min(least(coalesce(watermark, 'epoch') + CASE WHEN watermark > date_trunc('day', watermark, 'UTC') THEN interval '1 microsecond' ELSE interval '0' END,
                   CASE WHEN :has_query AND s.source = :source THEN 'infinity' ELSE coalesce(found.time, nightly.until, 'epoch') END))
  FROM scheduled AS s
  LEFT JOIN produce_watermark AS w ON (w.topic_name, w.source, w.backfill) = (:topic, s.source, '')
  LEFT JOIN unnest(:checked_queries, CAST(:unread_times AS timestamptz[])) AS found (query, time) ON query = :topic || '/' || s.source
  LEFT JOIN LATERAL (SELECT until FROM reconcile_result
                     WHERE consumer = :topic || '/' || s.source AND name = '' AND result = 'balanced' AND checked_at > now() - interval '2 hours'
                     ORDER BY checked_at DESC LIMIT 1) AS nightly ON true
),
settled AS (
  SELECT date_trunc('second', least(min(until), (TABLE recent), (TABLE unread))) AS until,
         ((TABLE unread) <= min(until)) IS TRUE AS ends_before_unread,
         -- A rare query is on schedule, but more than a day behind the topic's services or another query. Without it, the range would end at "ahead".
         min(source) FILTER (WHERE current_at < (SELECT max(read_at) FROM scheduled) - interval '26 hours' OR current_at < services_until) AS rare_query,
         date_trunc('second', least(max(greatest(until, services_until)), (TABLE recent))) AS ahead,
         max(lookback) AS lookback,
         least(min(current_at), now(), (TABLE unread)) AS current_at,
         coalesce(min(until) FILTER (WHERE current_at IS NULL), now()) AS others_until
  FROM scheduled
)
SELECT until AS settled, :moving + :waiting = 0 AS is_idle, is_quiet, rare_query, ahead, ends_before_unread,
       -- No unread row or pending event can explain a group that differs, and last changed before this time. Services' events may come at any time.
       CASE WHEN :moving + :waiting = 0 AND NOT EXISTS (TABLE services) THEN least((TABLE all_read), (TABLE recent)) ELSE 'epoch' END AS applied_until,
       -- If the consumer has applied events of the time range, its totals should not be empty. EXISTS would scan the inbox from its oldest key.
       (SELECT count(*) > 0 FROM transactional_inbox WHERE consumer = :consumer AND created_at >= :from AND (:has_source OR created_at < settled.until))
         AND (NOT :has_source OR EXISTS (SELECT FROM produce_run WHERE topic_name = :topic AND rows_queued > 0 AND newest >= :from AND newest < settled.until)) AS has_applied,
       :waiting > 0 OR greatest(current_at - until, now() - others_until) >= lookback + interval '2 days' AS is_behind,
       -- Source rows in the outbox's own database commit together with their events, so there is no need to allow time for late rows.
       CASE WHEN is_quiet AND :has_outbox AND NOT :is_separate THEN :waiting_since ELSE until END AS settled_in_postgres,
       coalesce(:cause, CASE
         WHEN :waiting > 0 THEN format('The consumer is down, has just come back, or is still applying old events. Events that wait for it: %s.', :waiting)
         WHEN (SELECT error IS NOT NULL FROM produce_run WHERE topic_name = :topic AND backfill = '' AND finished_at IS NOT NULL ORDER BY started_at DESC LIMIT 1)
           THEN 'The last run of produce has failed. Run the command produce-runs to see why.'
         WHEN :moving > 0 THEN format('Events in flight: %s.', :moving)
         WHEN :has_source OR EXISTS (TABLE source) THEN 'produce may not have read the newest rows yet.'
         ELSE 'The events of the newest rows may not have arrived yet.' END)
       || CASE WHEN until > :from THEN to_char(until AT TIME ZONE 'UTC', '" Only rows from before "YYYY-MM-DD"T"HH24:MI:SS"Z are final."')
               ELSE ' No part of this time range is final yet.' END AS cause
FROM settled, (SELECT :moving + :waiting = 0 AND reconcile_is_quiet()) AS database (is_quiet)
