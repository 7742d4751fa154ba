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
  'The first differences, in the form of totals. A side that does not have the group is null. Groups may name people, so a later result removes them after 35 days.';

CREATE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  UPDATE reconcile_result SET examples = '[]' WHERE checked_at < now() - interval '35 days' AND examples <> '[]';
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison);
$$;

COMMENT ON FUNCTION reconcile_record(jsonb) IS 'Adds a row to reconcile_result.';
