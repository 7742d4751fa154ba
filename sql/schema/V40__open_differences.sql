ALTER TABLE produce_watermark ADD COLUMN beginning timestamptz;
ALTER TABLE transactional_inbox_consumer ADD COLUMN returned_at timestamptz;
ALTER TABLE reconcile_result ADD COLUMN origin timestamptz, ADD COLUMN unsettled bigint NOT NULL DEFAULT 0, ADD COLUMN accepted_at timestamptz;

COMMENT ON COLUMN produce_watermark.beginning IS 'The twinbox.produce.from of its last run. NULL if 0.6.0 or earlier made all its runs.';
COMMENT ON COLUMN transactional_inbox_consumer.returned_at IS 'When a process last began to read after a minute or more without any.';
COMMENT ON COLUMN reconcile_result.origin IS 'When the topic or the consumer started, whichever is later. Earlier rows need not be covered.';
COMMENT ON COLUMN reconcile_result.unsettled IS 'How many groups were left out, because their newest rows were still on their way.';
COMMENT ON COLUMN reconcile_result.accepted_at IS 'When an operator accepted the difference, or a nightly run of 0.6.0 closed it.';

UPDATE reconcile_result AS d
SET accepted_at = (SELECT min(checked_at) FROM reconcile_result
                   WHERE consumer = d.consumer AND name = d.name AND result = 'balanced' AND checked_at > d.checked_at AND scheduled AND until >= d.until)
WHERE result = 'different';

CREATE VIEW reconcile_open AS
SELECT id, consumer, name, checked_at, since
FROM reconcile_result AS d
WHERE result = 'different' AND accepted_at IS NULL
  AND NOT EXISTS (SELECT FROM reconcile_result
                  WHERE consumer = d.consumer AND name = d.name AND result = 'balanced' AND checked_at > d.checked_at
                    AND unsettled = 0 AND since <= greatest(d.since, origin) AND until >= d.until);

COMMENT ON VIEW reconcile_open IS 'The differences that no later run has covered and found balanced, and that no operator has accepted.';

CREATE FUNCTION reconcile_accept(its_consumer text, its_name text, why text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH accepted AS (
    UPDATE reconcile_result
    SET accepted_at = now()
    WHERE id IN (SELECT id FROM reconcile_open WHERE consumer = its_consumer AND name = its_name)
    RETURNING format('%s/%s from %s until %s', consumer, name, since, until) AS difference
  )
  SELECT twinbox_audit_add('reconcile_accept', why, array_agg(difference))
  FROM accepted
$$;

COMMENT ON FUNCTION reconcile_accept(text, text, text) IS 'Closes the open differences of a pair of totals. It corrects nothing.';

CREATE FUNCTION reconcile_arrival(its_consumer text, key_parts text, event uuid)
RETURNS timestamptz
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT coalesce((SELECT created_at FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = key),
                  (SELECT last_dead_at FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || key),
                  CASE WHEN key IS NULL THEN CAST('-infinity' AS timestamptz) END)
  FROM outbox_message_key(key_parts, event) AS key
$$;

COMMENT ON FUNCTION reconcile_arrival(text, text, uuid) IS
  'When a consumer with a key of its own has applied or last tried an event. NULL if it has not arrived, and -infinity if its key is unknown.';

CREATE FUNCTION reconcile_is_quiet()
RETURNS boolean
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT NOT EXISTS (TABLE twinbox_pause) AND NOT EXISTS (
    SELECT
    FROM (SELECT DISTINCT value FROM twinbox_name WHERE setting = 'topic.name') AS topic (name),
         twinbox_consumers(topic.name, '', NULL) AS c,
         reconcile_unapplied(topic.name, c.consumer, coalesce(c.key_parts, 'attributes.outbox_id'))
    WHERE NOT stuck)
$$;

COMMENT ON FUNCTION reconcile_is_quiet() IS 'Whether nothing in this database is paused, and no event is on its way to any of its consumers.';

CREATE FUNCTION produce_refuse_copies(its_topic text, its_source text, event_keys text[])
RETURNS boolean
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH earlier AS MATERIALIZED (
    SELECT DISTINCT topic_name, source
    FROM produce_watermark AS w
    WHERE (topic_name = its_topic OR topic_name IN (
             SELECT other.value FROM twinbox_name AS own JOIN twinbox_name AS other USING (setting, used_by) WHERE setting = 'query.sql' AND own.value = its_topic))
      -- One that still runs is a second source or topic, whose keys may be the same.
      AND NOT EXISTS (SELECT FROM produce_run WHERE (topic_name, source) = (w.topic_name, w.source)
                        AND started_at >= (SELECT min(started_at) FROM produce_run WHERE (topic_name, source) = (its_topic, its_source)))
  )
  SELECT twinbox_refuse(format(
    'This range has rows that were already sent as the topic %s with the source %s. They would take effect again, so backfill only from twinbox.produce.from on. If that name is still in use beside this one, repeat the backfill after its next run',
    topic_name, source)) IS NULL
  FROM earlier
  WHERE EXISTS (SELECT FROM unnest(event_keys) AS key WHERE outbox_origin(outbox_event_id(topic_name, source, key)) IS NOT NULL)
$$;

COMMENT ON FUNCTION produce_refuse_copies(text, text, text[]) IS
  'Fails if one of these rows was sent under an earlier name of the topic or the source, and otherwise returns NULL.';

-- As in V32, but for the new columns. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, unsettled)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, coalesce(unsettled, 0)
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);
$$;

-- As in V33, but for reconcile_open. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION reconcile_status()
RETURNS TABLE (consumer text, name text, state text, verdict bigint, latest bigint, balanced_at timestamptz, unconfirmed_since timestamptz)
LANGUAGE sql
STABLE
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  SELECT p.consumer, p.name,
         CASE WHEN different.id IS NOT NULL THEN 'different'
              -- Two nights, and two hours for the run. TwinboxReconcileOverdue has the same limit.
              WHEN unconfirmed.since < now() - interval '50 hours' THEN 'overdue'
              WHEN latest.accepted_at IS NOT NULL THEN 'accepted'
              ELSE coalesce(latest.result, 'not compared yet') END,
         coalesce(different.id, balanced.id), latest.id, balanced.checked_at, unconfirmed.since
  FROM (reconcile_pair FULL JOIN (SELECT DISTINCT consumer, name FROM reconcile_result) AS compared USING (consumer, name)) AS p
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name ORDER BY checked_at DESC LIMIT 1) AS latest ON true
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name AND result = 'balanced'
                     ORDER BY checked_at DESC LIMIT 1) AS balanced ON true
  CROSS JOIN LATERAL (SELECT max(checked_at) FROM reconcile_result
                      WHERE consumer = p.consumer AND name = p.name AND result = 'balanced' AND scheduled) AS confirmed (at)
  LEFT JOIN LATERAL (SELECT id FROM reconcile_open WHERE consumer = p.consumer AND name = p.name ORDER BY checked_at DESC LIMIT 1) AS different ON true
  CROSS JOIN LATERAL (SELECT CASE WHEN p.scheduled_since IS NOT NULL THEN greatest(p.scheduled_since, confirmed.at) END) AS unconfirmed (since)
  WHERE p.removed_at IS NULL OR latest.checked_at > p.removed_at
$$;

COMMENT ON FUNCTION reconcile_status() IS
  'Where each pair stands. verdict is the id of its newest open difference, or else of the last result that balanced. unconfirmed_since is NULL unless a nightly run is expected.';

-- As in V33, but for pairs whose sides are both in PostgreSQL.
CREATE OR REPLACE FUNCTION reconcile_describe(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT string_agg(
    CASE WHEN n > 5 THEN '...' ELSE concat_ws(' ',
      (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
      CASE WHEN CAST(expected AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
           ELSE format('%s %s, %s in PostgreSQL', coalesce(expected, 'none'), CASE WHEN a -> 'expected' IS NULL THEN 'in BigQuery' ELSE 'expected' END,
                       coalesce(a ->> 'postgres', 'none')) END)
    END, '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n), coalesce(a ->> 'bigquery', a ->> 'expected') AS expected
  WHERE n <= 6
$$;
