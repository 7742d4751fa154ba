-- Notices a query that was removed from a folder with a handler. Earlier versions leave the new column alone.

-- Lock the views before their table, as queries do.
SELECT twinbox_lock_with_retries('ALTER VIEW twinbox_part RESET (security_barrier); ALTER VIEW produce_schedule RESET (security_barrier); LOCK twinbox_tick');

ALTER TABLE twinbox_tick ADD is_watched boolean NOT NULL DEFAULT false;

COMMENT ON COLUMN twinbox_tick.is_watched IS 'Whether a maintain process has reported this query. It does so every minute, whereas a single run reports only while it lasts.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW produce_schedule RESET (security_barrier); ALTER VIEW twinbox_part RESET (security_barrier)');

CREATE OR REPLACE VIEW produce_schedule AS
SELECT name AS topic_name, source, schedule, due_at, seen_at, greatest(now() - due_at, interval '0') AS overdue
FROM (SELECT DISTINCT ON (name, source) * FROM twinbox_tick WHERE job = 'produce' ORDER BY name, source, seen_at DESC) AS t
WHERE schedule <> ''
  -- Hide removed sources, which are those that no process has reported for two days and that have no rows in produce_run.
  AND (seen_at > now() - interval '2 days' OR EXISTS (SELECT FROM produce_run AS r WHERE r.topic_name = t.name AND r.source = t.source));

CREATE OR REPLACE VIEW twinbox_part AS
SELECT part, name, seen_at, is_retired, is_silent AND NOT is_retired AS is_missing
FROM (SELECT 'consume', consumer, greatest(seen_at, (SELECT max(seen_at) FROM twinbox_process WHERE part = 'consume' AND name = consumer)),
             (seen_at > now() - interval '1 minute') IS NOT TRUE, consumer IN (SELECT consumer FROM twinbox_retention)
      FROM (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' UNION SELECT consumer FROM twinbox_retention) AS known (consumer)
      LEFT JOIN transactional_inbox_consumer USING (consumer)
      WHERE consumer <> ''
      UNION ALL
      SELECT 'produce', topic || '/' || source, greatest(max(seen_at), (SELECT max(started_at) FROM produce_run WHERE (topic_name, source) = (topic, known.source))),
             -- Only a maintain process reports a query every minute. One of 0.9.0 does not set is_watched, but may expect the query's nightly reconcile.
             (max(seen_at) < now() - interval '5 minutes') IS TRUE
               AND (bool_or(is_watched) OR EXISTS (SELECT FROM reconcile_pair WHERE consumer = topic || '/' || source AND scheduled_since IS NOT NULL)), false
      FROM (SELECT name, source, seen_at, is_watched FROM twinbox_tick WHERE job = 'produce'
            UNION ALL SELECT topic_name, source, NULL, false FROM produce_watermark) AS known (topic, source, seen_at, is_watched)
      GROUP BY topic, source) AS known (part, name, seen_at, is_silent, is_maintained)
LEFT JOIN twinbox_retirement USING (part, name)
CROSS JOIN coalesce(retired_at >= coalesce(seen_at, retired_at) AND NOT is_maintained, false) AS is_retired;
