-- Follows the topic from BigQuery through the outbox and Pub/Sub to its consumers. For each step, it shows the backlog, what is failing or
-- dead, and since when. The last rows show whether the consumers' amounts balance.
WITH consumer AS (
  SELECT *
  FROM twinbox_consumers(:topic, :consumer, :key_parts) AS known
  LEFT JOIN transactional_inbox_consumer USING (consumer)
  -- Hide consumers that seem to have been removed from the project.
  WHERE consumer = :consumer OR consumer IN (SELECT consumer FROM twinbox_retention) OR (seen_at < now() - interval '1 day') IS NOT TRUE
     OR EXISTS (SELECT FROM transactional_inbox_dead_letter AS l WHERE l.consumer = known.consumer AND discarded_at IS NULL)
),
-- The database does not know a subscription's backlog, so estimate it by checking which of the newest events have arrived.
recent AS MATERIALIZED (
  SELECT CAST(id AS text) AS key, (SELECT done_at FROM pubsub_outbox_done WHERE id = o.id AND message_id IS NOT NULL)
  FROM pubsub_outbox AS o
  WHERE topic_name = :topic AND created_at > now() - interval '1 hour'
  ORDER BY created_at DESC
  LIMIT 1000
),
fact (step, name, state, count, since, error) AS (
  SELECT 1, source, CASE WHEN r.error IS NULL THEN 'last run' ELSE 'last run failed' END, r.rows_queued, r.finished_at, r.error
  FROM produce_watermark AS w
  CROSS JOIN LATERAL (SELECT rows_queued, finished_at, error FROM produce_run
                      WHERE topic_name = w.topic_name AND source = w.source AND backfill = '' AND finished_at IS NOT NULL
                      ORDER BY started_at DESC LIMIT 1) AS r
  WHERE topic_name = :topic AND backfill = ''
  UNION ALL
  SELECT 1, source, 'rejected', count(*), min(last_seen_at), min(reason) FROM produce_reject WHERE topic_name = :topic GROUP BY source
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
  SELECT 3, consumer, 'not received', count(*), min(done_at), NULL
  FROM consumer, recent
  WHERE key_parts = 'attributes.outbox_id' AND seen_at IS NOT NULL AND done_at IS NOT NULL AND NOT inbox_knows(consumer, key)
  GROUP BY consumer
  UNION ALL
  -- `twinbox run` signals that an edited handler failed to load by keeping a database session named "twinbox outdated ..." open.
  SELECT 4, consumer, 'running an old handler', NULL, seen_at, 'The edit has errors or needs a migration. See the output of the local run.'
  FROM consumer
  WHERE 'twinbox outdated ' || md5(consumer) IN (SELECT application_name FROM pg_stat_activity WHERE datname = current_database())
  UNION ALL
  SELECT 4, consumer, CASE WHEN due_at IS NULL THEN 'held back' WHEN due_at = 'infinity' THEN 'dead' WHEN failures > 0 THEN 'failing' ELSE 'waiting' END,
         count(*), min(least(stuck_since, last_dead_at)), NULL
  FROM transactional_inbox_dead_letter WHERE consumer IN (SELECT consumer FROM consumer) AND discarded_at IS NULL GROUP BY 2, 3
),
detailed (step, name, state, count, since, error, detail) AS (
  SELECT CASE part WHEN 'produce' THEN 1 WHEN 'dispatch' THEN 2 ELSE 4 END, name, 'paused', NULL, paused_at,
         'Still running: ' || still_running, who || ': ' || reason
  FROM twinbox_pause_status WHERE CASE part WHEN 'consume' THEN name IN (SELECT consumer FROM consumer) ELSE name = :topic END
  UNION ALL
  SELECT step, name, 'held', CAST(NULL AS bigint), held_at, why, advice
  FROM twinbox_hold, LATERAL (SELECT 2, CAST(:topic AS text) UNION ALL SELECT 4, consumer FROM consumer WHERE consumer <> ALL (released)) AS part (step, name)
  UNION ALL
  SELECT 4, consumer, CASE WHEN is_running THEN 'running' ELSE 'not running' END, NULL, seen_at, NULL,
         (SELECT 'A pause stops the work, but the processes keep running.' FROM twinbox_pause_status WHERE is_running AND part = 'consume' AND name = consumer)
  FROM consumer, LATERAL (SELECT seen_at > now() - interval '1 minute') AS process (is_running)
  UNION ALL
  SELECT 1, source, 'next run', NULL, due_at, NULL, schedule FROM produce_schedule WHERE topic_name = :topic
  UNION ALL
  SELECT 5, concat_ws('/', s.consumer, nullif(s.name, '')), CASE WHEN (s.name, s.state) = ('', 'balanced') THEN 'no faults' ELSE s.state END,
         nullif(v.differing, 0), coalesce(v.checked_at, s.unconfirmed_since),
         CASE WHEN s.name = '' THEN CASE WHEN latest.result <> 'balanced' THEN latest.reason END
              WHEN latest.result NOT IN ('balanced', 'different') THEN concat_ws(': ', 'The last run had no final result', latest.reason) END,
         CASE WHEN s.name = '' THEN coalesce(nullif(v.reason, ''), 'The folder has no totals, so only its events are checked.')
              WHEN s.state = 'accepted' THEN format('A difference was accepted: %s. audit says by whom, and why.', reconcile_describe(latest.totals))
              ELSE initcap(v.result) || format(' from %s until %s: %s.', date_trunc('second', v.since), date_trunc('second', v.until), reconcile_describe(v.totals))
                     || coalesce(' Differences: ' || reconcile_describe(v.examples), '') END
  FROM reconcile_status() AS s
  LEFT JOIN reconcile_result AS v ON v.id = s.verdict
  LEFT JOIN reconcile_result AS latest ON latest.id = s.latest
  -- If `reconcile` checked a BigQuery query instead of a consumer, the column "consumer" holds the topic and source, as in 'orders/shop'.
  WHERE s.consumer IN (SELECT consumer FROM consumer) OR starts_with(s.consumer, :topic || '/')
)
SELECT (ARRAY['BigQuery', 'outbox', 'Pub/Sub', 'inbox', 'reconcile'])[step] AS step, name, state, count, since,
       CASE
         WHEN state IN ('held', 'dead', 'rejected', 'changed', 'last run failed', 'different', 'overdue', 'running an old handler') THEN 'needs repair'
         WHEN state IN ('failing', 'held back', 'not running', 'paused', 'failed', 'nothing compared') THEN 'delayed'
         WHEN step = 5 THEN 'ok'
         WHEN state = 'last run' AND name IN (SELECT source FROM produce_schedule WHERE topic_name = :topic) THEN 'ok'
         WHEN since < now() - CASE WHEN state IN ('last run', 'next run') THEN interval '1 hour' ELSE interval '1 minute' END THEN 'delayed'
         WHEN state = 'not received' AND count = 1000 THEN 'delayed'
         ELSE 'ok'
       END AS health,
       error, detail
FROM (SELECT *, NULL AS detail FROM fact UNION ALL TABLE detailed) AS fact
ORDER BY fact.step, name, state
