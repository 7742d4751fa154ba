-- Follows the topic from BigQuery or its webhooks through the outbox and Pub/Sub to its consumers. For each step, it shows the backlog, what is failing or
-- dead, and since when. The last rows show whether the consumers' amounts balance. Each row that is not ok says what to do.
WITH part AS MATERIALIZED (
  TABLE twinbox_part
),
consumer AS (
  SELECT *
  FROM twinbox_consumers(:topic, :consumer, :key_parts) AS known
  LEFT JOIN transactional_inbox_consumer USING (consumer)
  WHERE consumer NOT IN (SELECT name FROM part WHERE part = 'consume' AND is_retired)
     OR EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.consumer = known.consumer AND discarded_at IS NULL)
),
fact (step, name, state, count, since, error) AS (
  SELECT 1, source, CASE WHEN r.error IS NULL THEN 'last run' ELSE 'last run failed' END, r.rows_queued, r.finished_at, r.error
  FROM produce_watermark AS w
  CROSS JOIN LATERAL (SELECT rows_queued, finished_at, error FROM produce_run
                      WHERE topic_name = w.topic_name AND source = w.source AND backfill = '' AND finished_at IS NOT NULL
                      ORDER BY started_at DESC LIMIT 1) AS r
  WHERE topic_name = :topic AND backfill = '' AND topic_name || '/' || source NOT IN (SELECT name FROM part WHERE part = 'produce' AND is_retired)
  UNION ALL
  SELECT 1, substr(name, length(:topic) + 2), 'not running', NULL, seen_at, NULL FROM part WHERE part = 'produce' AND is_missing AND starts_with(name, :topic || '/')
  UNION ALL
  SELECT CASE WHEN w.source IS NULL THEN 2 ELSE 1 END, source, 'changed', count, last_seen_at, advice
  FROM produce_changed_summary()
  LEFT JOIN (SELECT DISTINCT topic_name, source FROM produce_watermark) AS w USING (topic_name, source)
  WHERE topic_name = :topic
  UNION ALL
  SELECT 2, topic_name, CASE WHEN due_at = 'infinity' THEN 'dead' WHEN attempts > 0 THEN 'failing' ELSE 'waiting' END, count(*),
         min(CASE WHEN due_at <= now() AND attempts = 0 THEN due_at ELSE (SELECT created_at FROM pubsub_outbox WHERE seq = q.seq) END), NULL
  FROM pubsub_outbox_queue AS q WHERE topic_name = :topic GROUP BY 2, 3
  UNION ALL
  SELECT 2, topic_name, 'scheduled', count(*), min(due_at), NULL FROM pubsub_outbox_scheduled WHERE topic_name = :topic AND due_at > now() GROUP BY 2
  UNION ALL
  SELECT 2, topic_name, 'scheduled and due', count(*), min(greatest(due_at, scheduled_at)), NULL
  FROM pubsub_outbox_scheduled WHERE topic_name = :topic AND due_at <= now() GROUP BY 2
  UNION ALL
  SELECT 3, consumer, 'not received', events, since, NULL
  FROM inbox_not_received(:topic, ARRAY(SELECT consumer FROM consumer WHERE key_parts = 'attributes.outbox_id'))
  UNION ALL
  -- `twinbox run` signals that an edited handler failed to load by keeping a database session named "twinbox outdated ..." open.
  SELECT 4, consumer, 'running an old handler', NULL, seen_at, 'The edit has errors or needs a migration. See the output of the local run.'
  FROM consumer
  WHERE 'twinbox outdated ' || md5(consumer) IN (SELECT application_name FROM pg_stat_activity WHERE datname = current_database())
  UNION ALL
  SELECT 4, consumer, CASE WHEN due_at IS NULL THEN 'held back' WHEN due_at = 'infinity' THEN 'dead' WHEN failures > 0 THEN 'failing' ELSE 'waiting' END,
         count(*), min(least(stuck_since, last_dead_at)), min(reason) FILTER (WHERE reason LIKE '%The subscription has no message ordering,%')
  FROM transactional_inbox_dead_letter WHERE consumer IN (SELECT consumer FROM consumer) AND discarded_at IS NULL GROUP BY 2, 3
),
detailed (step, name, state, count, since, error, detail) AS (
  SELECT CASE part WHEN 'produce' THEN 1 WHEN 'dispatch' THEN 2 ELSE 4 END, name, 'paused', NULL, paused_at,
         'Still running: ' || still_running, who || ': ' || reason
  FROM twinbox_pause_status WHERE CASE part WHEN 'consume' THEN name IN (SELECT consumer FROM consumer) ELSE name = :topic END
  UNION ALL
  SELECT CASE part WHEN 'produce' THEN 1 WHEN 'dispatch' THEN 2 ELSE 4 END, name, 'stopped', CAST(NULL AS bigint), min(stopped_at), NULL,
         string_agg(format('%s in the process %s', array_to_string(stopped_routes, ', '), process), '; ')
  FROM twinbox_process
  WHERE stopped_at IS NOT NULL AND seen_at > now() - interval '1 minute' AND CASE part WHEN 'consume' THEN name IN (SELECT consumer FROM consumer) ELSE name = :topic END
  GROUP BY part, name
  UNION ALL
  SELECT 1, source, 'rejected', count(*), min(last_seen_at), min(reason),
         min(concat('One has ', coalesce('the event_key ' || left(nullif(event_key, ''), 100), 'no event_key'), ', and the watermark ' || watermark, '.'))
  FROM produce_reject WHERE topic_name = :topic GROUP BY source
  UNION ALL
  SELECT step, name, 'held', CAST(NULL AS bigint), held_at, why, advice
  FROM twinbox_hold, LATERAL (SELECT 2, CAST(:topic AS text) UNION ALL SELECT 4, consumer FROM consumer WHERE consumer <> ALL (released)) AS part (step, name)
  UNION ALL
  SELECT 4, consumer, CASE WHEN is_running THEN 'running' ELSE 'not running' END, NULL, seen_at, NULL,
         coalesce((SELECT 'A pause stops the work, but the processes keep running.' FROM twinbox_pause_status WHERE is_running AND part = 'consume' AND name = consumer),
                  CASE WHEN is_running THEN handler_runs END)
  FROM consumer, LATERAL (SELECT seen_at > now() - interval '1 minute') AS process (is_running)
  UNION ALL
  SELECT 1, source, 'next run', NULL, due_at, NULL, schedule FROM produce_schedule WHERE topic_name = :topic
  UNION ALL
  SELECT 0, source, state, count, since, NULL, detail
  FROM (SELECT topic_name, source, accepted_at, refused, refused_at, refusing_since, unusable FROM twinbox_receive_status WHERE topic_name = :topic) AS status
  JOIN part ON (part.part, part.name) = ('receive', topic_name || '/' || source),
  LATERAL (SELECT CAST(sum(CAST(value AS bigint)) AS bigint) AS requests, string_agg(key || ': ' || value, ', ' ORDER BY key) AS reasons
           FROM jsonb_each_text(refused)) AS refusal,
  LATERAL (VALUES (NOT is_retired, 'last accepted', NULL, accepted_at, NULL),
                  (NOT is_retired AND requests > 0, 'refused', requests, refused_at, reasons),
                  (unusable > 0, 'signed but unusable', unusable, NULL, NULL),
                  (refusing_since < now() - interval '1 hour', 'all refused', NULL, refusing_since, NULL),
                  (is_missing, 'not running', NULL, part.seen_at, NULL)) AS fact (is_shown, state, count, since, detail)
  WHERE is_shown
),
-- Nothing tries the stored messages of these consumers, so no other advice about those helps yet.
abandoned AS (
  SELECT name FROM detailed WHERE (step, state) = (4, 'not running') INTERSECT SELECT name FROM fact WHERE step = 4
),
proof (step, name, state, count, since, error, detail, folder, pair, cause) AS (
  SELECT 5, concat_ws('/', s.consumer, nullif(s.name, '')), CASE WHEN (s.name, s.state) = ('', 'balanced') THEN 'no faults' ELSE s.state END,
         nullif(v.differing, 0), coalesce(v.checked_at, s.unconfirmed_since),
         CASE WHEN v.result = 'failed' THEN v.reason
              WHEN latest.is_excused THEN NULL
              WHEN s.name = '' THEN CASE WHEN latest.result <> 'balanced' THEN latest.reason END
              WHEN latest.result NOT IN ('balanced', 'different') THEN concat_ws(': ', 'The last run had no final result', latest.reason) END,
         CASE WHEN latest.is_excused AND s.state = latest.result THEN 'This raises no alarm. ' || latest.reason
              WHEN s.name = '' THEN CASE WHEN s.state = 'balanced' THEN coalesce(nullif(v.reason, ''), 'This row is about events, and not about amounts.') END
              WHEN s.state = 'accepted' THEN concat('A difference was accepted', ': ' || reconcile_describe(latest.totals), '. audit says by whom, and why.')
              ELSE initcap(v.result) || format(' %s: %s.', coalesce(v.period ->> 'text', format('from %s until %s', date_trunc('second', v.since), date_trunc('second', v.until))),
                                               reconcile_describe(v.totals))
                     || coalesce(' Differences: ' || reconcile_describe_first(v.examples), '')
                     || CASE WHEN v.unsettled > 0 THEN format(' Groups that are not final yet were left out: %s.', v.unsettled) ELSE '' END END,
         s.consumer, coalesce(nullif(s.name, ''), 'events:' || s.consumer),
         CASE WHEN v.result = 'failed' THEN CASE WHEN s.consumer IN (SELECT name FROM part WHERE is_missing) THEN 'removed'
                                                 WHEN v.reason LIKE '% unread and due:%' THEN 'unread' ELSE 'faults' END
              WHEN s.state = 'different' THEN CASE WHEN s.consumer IN (SELECT name FROM part WHERE is_missing) THEN 'removed totals' END
              WHEN s.state IN ('overdue', 'failed') AND s.consumer IN (TABLE abandoned) THEN 'abandoned'
              WHEN s.state IN ('overdue', 'failed') AND s.consumer IN (SELECT name FROM part WHERE is_missing) THEN 'not running'
              WHEN s.state = 'overdue' AND latest.stuck_since IS NOT NULL THEN 'left out'
              WHEN (s.state, latest.result) = ('overdue', 'nothing compared') AND latest.findings IS NOT NULL
                THEN CASE WHEN latest.reason LIKE '%No events were followed,%' THEN 'no outbox' ELSE 'empty' END END
  FROM reconcile_status() AS s
  LEFT JOIN reconcile_result AS v ON v.id = s.verdict
  LEFT JOIN reconcile_result AS latest ON latest.id = s.latest
  -- If `reconcile` checked a BigQuery query instead of a consumer, the column "consumer" holds the topic and source, as in 'orders/shop'.
  WHERE s.consumer IN (SELECT consumer FROM consumer) OR starts_with(s.consumer, :topic || '/')
),
all_facts AS (
  TABLE proof
  UNION ALL
  SELECT *, CASE WHEN step <= 1 THEN :topic || '/' || name ELSE name END, NULL,
         CASE WHEN step = 2 AND state IN ('waiting', 'failing', 'scheduled and due')
               AND NOT EXISTS (SELECT FROM twinbox_process WHERE part = 'dispatch' AND name = :topic AND seen_at > now() - interval '1 minute') THEN 'no dispatcher'
              WHEN state IN ('not received', 'not running', 'dead', 'failing', 'held back', 'waiting') AND step > 2 AND name IN (TABLE abandoned) THEN 'abandoned'
              WHEN step = 4 AND state IN ('failing', 'held back') AND error IS NOT NULL THEN 'unordered'
              WHEN state IN ('not received', 'next run', 'last run')
               AND CASE step WHEN 1 THEN :topic || '/' || name ELSE name END IN (SELECT name FROM part WHERE is_missing) THEN 'not running' END
  FROM (SELECT *, NULL FROM fact UNION ALL TABLE detailed) AS fact
)
SELECT (ARRAY['webhooks', 'BigQuery', 'outbox', 'Pub/Sub', 'inbox', 'reconcile'])[step + 1] AS step, name, state, count, since,
       CASE
         WHEN state IN ('held', 'dead', 'rejected', 'changed', 'last run failed', 'different', 'overdue', 'running an old handler', 'signed but unusable', 'all refused')
           OR cause IN ('faults', 'unread', 'removed', 'unordered') THEN 'needs repair'
         WHEN state IN ('failing', 'held back', 'not running', 'paused', 'stopped', 'failed') THEN 'delayed'
         WHEN step IN (0, 5) THEN 'ok'
         WHEN state = 'last run' AND name IN (SELECT source FROM produce_schedule WHERE topic_name = :topic) THEN 'ok'
         WHEN since < now() - CASE WHEN state IN ('last run', 'next run') THEN interval '1 hour' ELSE interval '1 minute' END THEN 'delayed'
         WHEN state = 'not received' AND count = 1000 THEN 'delayed'
         ELSE 'ok'
       END AS health,
       error, detail,
       -- Twinbox replaces these columns with the column "advice", whose texts are in advice.properties.
       CASE WHEN step = 5 AND EXISTS (TABLE twinbox_hold) THEN 'held'
            WHEN cause = 'unread' AND error LIKE '% unread and due:%lookback=%' THEN 'late' ELSE coalesce(cause, state) END AS advice_cause,
       folder AS advice_folder, pair AS advice_pair, substring(error FROM 'lookback=([0-9]+d)') AS advice_lookback,
       (SELECT string_agg(job, ' ') FROM twinbox_served AS s WHERE s.name = folder OR step = 5 AND (job, topic) = ('produce', :topic)) AS advice_served
FROM all_facts AS fact
-- Repairing events can also end a difference in amounts, so they come first.
ORDER BY fact.step, (cause IN ('faults', 'unread')) IS NOT TRUE, name, state <> 'not running', state
