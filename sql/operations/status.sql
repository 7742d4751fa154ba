-- Shows the state of every topic and consumer in the database. It counts the events and messages that are unpublished, failing, held back or
-- dead, and shows their most common errors. It also shows changed rows that were not emitted, pauses, whether the database is on hold, and
-- which consumers' amounts differ.
WITH stuck (part, name, state, error) AS (
  SELECT 'outbox', topic_name, CASE WHEN due_at = 'infinity' THEN 'dead' WHEN due_at > now() THEN 'waiting' ELSE 'due' END, last_error
  FROM pubsub_outbox_queue
  UNION ALL
  SELECT 'outbox', topic_name, 'scheduled and due', NULL
  FROM pubsub_outbox_scheduled
  WHERE due_at <= now()
  UNION ALL
  SELECT 'inbox', consumer, 'failing', last_error
  FROM inbox_failing
  UNION ALL
  SELECT 'inbox', consumer, CASE state WHEN 'discarded' THEN 'discarded after a call' ELSE state END, last_error
  FROM (SELECT consumer, state, call_state, last_error FROM inbox_message OFFSET 0) AS stored
  WHERE state IN ('dead', 'held back') OR state = 'discarded' AND call_state IN ('carried out', 'unknown')
),
kind AS (
  SELECT part, name, state, sum(count) AS count, min(error) AS error,
         row_number() OVER (PARTITION BY part, name, state ORDER BY min(error) IS NULL, sum(count) DESC) AS rank
  FROM (SELECT part, name, state, error, count(*) FROM stuck GROUP BY 1, 2, 3, 4) AS same
  GROUP BY part, name, state, CASE WHEN state <> 'held back' THEN twinbox_error_kind(error) END
)
SELECT part, name, state, CAST(sum(count) AS bigint) AS count,
       min(error) FILTER (WHERE rank = 1) AS example_error,
       string_agg(CASE WHEN rank = 5 THEN 'failures lists the others' ELSE count || ' x ' || error END, ' | ' ORDER BY rank)
         FILTER (WHERE rank BETWEEN 2 AND 5) AS other_errors
FROM kind
GROUP BY part, name, state
UNION ALL
SELECT 'outbox', topic_name, 'changed', CAST(sum(count) AS bigint), string_agg(advice, ' | ' ORDER BY source), NULL
FROM produce_changed_summary()
GROUP BY topic_name
UNION ALL
SELECT CASE part WHEN 'consume' THEN 'inbox' ELSE 'outbox' END, name, part || ' paused', 1, who || ': ' || reason, NULL
FROM twinbox_pause
UNION ALL
SELECT 'outbox', current_database(), 'database held', 1, why || '. ' || advice, NULL
FROM twinbox_hold
UNION ALL
SELECT 'inbox', s.consumer, 'amounts differ', r.differing,
       format('%s: %s. overview shows the groups that differ.', s.name, reconcile_describe(r.totals)), NULL
FROM reconcile_status() AS s
JOIN reconcile_result AS r ON r.id = s.verdict AND s.state = 'different'
UNION ALL
SELECT 'inbox', consumer, 'reconcile overdue', count(*), 'No nightly run has balanced for two nights. overview says why.', NULL
FROM reconcile_status()
WHERE state = 'overdue'
GROUP BY consumer
ORDER BY 1 DESC, 2, 3
