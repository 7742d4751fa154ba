-- Counts events by state, such as applied or lost, for `reconcile`. If a state needs repair, also returns its events and the repair command.
WITH event AS NOT MATERIALIZED (
  SELECT *, CASE WHEN progress NOT IN ('applied', 'published') THEN progress WHEN duplicated THEN 'duplicated' WHEN changed THEN 'changed' ELSE progress END AS state,
         CASE WHEN progress LIKE 'held back by%' THEN held_by ELSE coalesce(event_key, CAST(id AS text), '(no event_key)') END AS name
  FROM followed
),
counted AS (
  SELECT state, sum(events) AS events, count(dead_letter) AS stored, min(beginning) AS beginning, state = 'lost' AND min(done_at) < :republish_from AS is_unsafe,
         min(watermark) AS first_watermark, max(watermark) AS last_watermark, min(done_at) AS first_done, max(done_at) AS last_done
  FROM event
  GROUP BY state
)
SELECT s.n, s.state, c.events, c.stored, s.kind = 'pending' AS pending,
       CASE WHEN is_unsafe THEN s.next_step || ' A consumer of the topic began later, or would not recognise them by its message key, so a republish could apply them twice. docs/change-a-running-system.md#republished-events-and-calls says what to check, and how to deliver them then.'
            WHEN s.state = 'published' AND :follows_own_key THEN NULL
            WHEN s.state LIKE 'unread%' AND first_watermark BETWEEN :dated_from AND now() - interval '3 hours'
              THEN s.next_step || format(' The oldest is from %s UTC, %s days ago.', to_char(first_watermark, 'YYYY-MM-DD HH24:MI'), round(extract(EPOCH FROM now() - first_watermark) / 86400, 1))
            ELSE s.next_step END
         -- The extra day covers a run at another time of day.
         || CASE WHEN (s.state = 'missing' OR s.state = 'unread and due' AND NOT :is_on_demand) AND first_watermark BETWEEN :dated_from AND CAST(:last_run_at AS timestamptz)
                 THEN format(' If rows normally arrive this late, first set twinbox.produce.lookback=%sd.', ceil(extract(EPOCH FROM CAST(:last_run_at AS timestamptz) - first_watermark) / 86400) + 1)
                 ELSE '' END AS next_step,
       CASE WHEN s.kind <> 'fault' THEN '{}' WHEN holders <> '{}' THEN holders[1 : (:limit)]
            ELSE ARRAY(SELECT name FROM event WHERE state = s.state ORDER BY name LIMIT :limit) END AS names,
       CASE WHEN s.kind <> 'fault' THEN 0 WHEN holders <> '{}' THEN cardinality(holders) ELSE c.events END AS named,
       -- open_since is the timestamp of the earliest BigQuery row whose event may still be applied.
       CASE WHEN s.kind = 'pending' THEN first_watermark
            WHEN s.state IN ('missing', 'unread and due', 'rejected', 'lost', 'not expected') THEN coalesce(first_watermark, 'epoch') END AS open_since,
       CASE WHEN is_unsafe IS NOT TRUE THEN CAST(:program AS text) END || ' ' || CASE s.state
         WHEN 'unread and due' THEN 'produce'
         -- Suggest a backfill of whole days, because the topic's query may filter by a DATE column. Nobody has approved the rows after an on-demand run.
         WHEN 'missing' THEN format('backfill --from=%s --until=%s', to_char(greatest(date_trunc('day', first_watermark), beginning), iso),
                                    to_char(least(date_trunc('day', last_watermark) + interval '1 day', now(),
                                                  CASE WHEN :is_on_demand THEN CAST(:last_run_at AS timestamptz) END), iso))
         -- The column "ids" is NULL above 100 events, which keeps the suggested repair command short.
         -- The command then covers all dead events, all changed rows, or all events that were published in the same period.
         WHEN 'dead' THEN concat('outbox-replay --reason=reconcile', ' --ids=' || ids)
         WHEN 'dead letter' THEN 'inbox-replay --reason=reconcile'
         WHEN 'changed' THEN concat('accept-changed --reason=reconcile', ' --ids=' || ids)
         WHEN 'lost' THEN coalesce('outbox-republish --reason=reconcile --ids=' || ids,
                                   format('outbox-republish --reason=reconcile --since=%s --until=%s',
                                          to_char(first_done, iso), to_char(last_done + interval '1 microsecond', iso)))
       END AS repair,
       CASE WHEN s.state = 'dead letter' THEN dead_letters END AS dead_letters
FROM (VALUES ('YYYY-MM-DD"T"HH24:MI:SS.US"Z"')) AS format (iso)
CROSS JOIN counted AS c
JOIN states AS s USING (state),
LATERAL (SELECT string_agg(CAST(id AS text), ','), array_agg(CAST(dead_letter AS text)) FROM event WHERE state = s.state AND c.events <= 100) AS few (ids, dead_letters),
LATERAL (SELECT ARRAY(SELECT DISTINCT name FROM event WHERE state = s.state AND s.state LIKE 'held back by%' ORDER BY name)) AS held (holders)
