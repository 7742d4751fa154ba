-- Counts the rows of follow.sql (followed) by state, and returns which are at fault, and the command that repairs them.
WITH counted AS (
  SELECT state, count(*) AS events,
         coalesce(array_agg(DISTINCT held_by) FILTER (WHERE state LIKE 'held back by%'),
                  array_agg(coalesce(event_key, CAST(id AS text), '(no event_key)')) FILTER (WHERE state NOT IN ('applied', 'published'))) AS names,
         string_agg(CAST(id AS text), ',') FILTER (WHERE state IN ('dead', 'lost', 'changed')) AS ids,
         array_agg(CAST(dead_letter AS text)) FILTER (WHERE state = 'dead letter') AS dead_letters,
         min(watermark) AS first_watermark, max(watermark) AS last_watermark, min(done_at) AS first_done, max(done_at) AS last_done
  FROM (SELECT CASE WHEN state NOT IN ('applied', 'published') THEN state WHEN copies > 1 THEN 'duplicated' WHEN changed THEN 'changed' ELSE state END AS state,
               id, event_key, watermark, done_at, dead_letter, held_by
        FROM followed) AS event
  GROUP BY state
)
SELECT s.n, s.state, c.events, s.next_step, s.kind = 'pending' AS pending,
       CASE WHEN s.kind = 'fault' THEN names[1 : (:limit)] ELSE '{}' END AS names,
       CASE WHEN s.kind = 'fault' THEN cardinality(names) ELSE 0 END AS named,
       CAST(:program AS text) || ' ' || CASE s.state
         -- Whole days, because the query may filter by a DATE.
         WHEN 'missing' THEN format('backfill --from=%s --until=%s', to_char(date_trunc('day', first_watermark), iso),
                                    to_char(least(date_trunc('day', last_watermark) + interval '1 day', now()), iso))
         -- Up to 100 are named; of more, all that are dead or were published in the same time.
         WHEN 'dead' THEN concat('outbox-replay --reason=reconcile', CASE WHEN events <= 100 THEN ' --ids=' || ids END)
         WHEN 'dead letter' THEN concat('inbox-replay --reason=reconcile', CASE WHEN events <= 100
           THEN ' --ids=' || array_to_string(inbox_spell(:topic, :source, :consumer, :key_parts, dead_letters), ',') END)
         WHEN 'changed' THEN concat('accept-changed --reason=reconcile', CASE WHEN events <= 100 THEN ' --ids=' || ids END)
         WHEN 'lost' THEN CASE
           WHEN events <= 100 THEN 'outbox-republish --reason=reconcile --ids=' || ids
           ELSE format('outbox-republish --reason=reconcile --since=%s --until=%s',
                       to_char(first_done, iso), to_char(last_done + interval '1 microsecond', iso))
         END
       END AS repair
FROM (VALUES ('YYYY-MM-DD"T"HH24:MI:SS.US"Z"')) AS format (iso)
CROSS JOIN counted AS c
JOIN states AS s USING (state)
