-- What the command reconcile has found when it compared a consumer's amounts with BigQuery's.
CREATE TABLE reconcile_result (
  id           bigint GENERATED ALWAYS AS IDENTITY,
  topic_name   text COLLATE "C" NOT NULL,
  consumer     text COLLATE "C" NOT NULL,
  name         text COLLATE "C" NOT NULL,
  scheduled    boolean NOT NULL,
  checked_at   timestamptz NOT NULL DEFAULT clock_timestamp(),
  since        timestamptz NOT NULL,
  until        timestamptz NOT NULL,
  result       text NOT NULL,
  reason       text,
  groups       bigint NOT NULL,
  differing    bigint NOT NULL,
  totals       jsonb NOT NULL,
  examples     jsonb NOT NULL,
  bytes_billed bigint NOT NULL,
  CONSTRAINT reconcile_result_pkey PRIMARY KEY (id),
  CONSTRAINT reconcile_result_known CHECK (result IN ('balanced', 'different', 'not final', 'nothing compared', 'failed'))
);

CREATE INDEX reconcile_result_by_time ON reconcile_result (consumer, name, checked_at);

COMMENT ON TABLE reconcile_result IS 'Each comparison of a consumer''s amounts with BigQuery''s, by the command reconcile.';
COMMENT ON COLUMN reconcile_result.name IS 'That of the pair of files NAME.totals.bigquery.sql and NAME.totals.postgres.sql.';
COMMENT ON COLUMN reconcile_result.reason IS 'Why there is no verdict, or what may explain a difference.';
COMMENT ON COLUMN reconcile_result.differing IS 'How many of the groups differ.';
COMMENT ON COLUMN reconcile_result.totals IS
  'The sums over all groups, by currency if there is such a column: [{"group": {"currency": "EUR"}, "column": "total", "bigquery": "100.00", "postgres": "10.00", "difference": "-90.00"}].';
COMMENT ON COLUMN reconcile_result.examples IS
  'The first differences, in the form of totals. A side that does not have the group is null. Groups may name people, so maintain removes them after 35 days.';

CREATE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);
$$;

COMMENT ON FUNCTION reconcile_record(jsonb) IS 'Adds a row to reconcile_result.';

CREATE FUNCTION reconcile_unapplied(its_topic text, its_consumer text, key_parts text)
RETURNS TABLE (created_at timestamptz, stuck boolean)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT o.created_at, bool_or(q.due_at = 'infinity' OR q.attempts >= 3) OVER (PARTITION BY coalesce('key:' || q.ordering_key, CAST(seq AS text)))
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = its_topic
  UNION ALL
  -- After 15 minutes, an event counts as lost.
  SELECT o.created_at, false
  FROM pubsub_outbox_done AS d
  JOIN pubsub_outbox AS o USING (id)
  CROSS JOIN LATERAL (
    SELECT CASE key_parts
             WHEN 'attributes.outbox_id' THEN CAST(id AS text)
             ELSE inbox_message_key(key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), d.message_id)
           END AS key
    OFFSET 0) AS message
  WHERE d.topic_name = its_topic AND d.message_id IS NOT NULL AND d.done_at > now() - interval '15 minutes'
    AND message.key IS NOT NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = message.key)
    AND NOT EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || message.key)
  UNION ALL
  -- An event of another database may have waited there before it was published.
  SELECT coalesce(o.created_at, coalesce(l.published_at, l.last_dead_at) - interval '1 hour'),
         bool_or(l.due_at IS NOT NULL AND NOT l.replay AND (l.due_at = 'infinity' OR l.failures >= 3))
           OVER (PARTITION BY coalesce('key:' || l.ordering_key, CAST(l.id AS text)))
  FROM transactional_inbox_dead_letter AS l
  LEFT JOIN pubsub_outbox AS o ON o.id = inbox_event_id(l.attributes)
  WHERE l.consumer = its_consumer AND l.discarded_at IS NULL
    AND NOT EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = l.idempotency_key);
$$;

COMMENT ON FUNCTION reconcile_unapplied(text, text, text) IS
  'The events that a consumer has still to apply, as far as this database knows: queued, in Pub/Sub or stored. One is stuck if it, or another of its ordering key, is dead or has failed three times.';
