-- Faults that people must see: changed rows that were not sent, and amounts that differ. R__roles.sql sets the final search paths.

-- Changed rows ------------------------------------------------------------------------------------------------------------

SELECT twinbox_lock_with_retries('LOCK produce_changed IN ACCESS EXCLUSIVE MODE');

-- Accepts the existing rows, so that an upgrade pages nobody. Rewriting the table is faster than updating each row.
ALTER TABLE produce_changed
  ADD accepted_hash bytea GENERATED ALWAYS AS (payload_hash) STORED,
  ADD earlier_hashes bytea[];
ALTER TABLE produce_changed ALTER accepted_hash DROP EXPRESSION;

CREATE INDEX produce_changed_open ON produce_changed (topic_name) WHERE accepted_hash IS DISTINCT FROM payload_hash;

COMMENT ON COLUMN produce_changed.accepted_hash IS 'The row is an open fault while this is distinct from payload_hash.';
COMMENT ON COLUMN produce_changed.earlier_hashes IS 'The last values of payload_hash, newest first.';

CREATE FUNCTION produce_changed_again()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  -- A payload that has come twice before takes turns with others, and was accepted with them. Any other one opens the fault.
  new.accepted_hash := CASE WHEN old.accepted_hash = old.payload_hash AND cardinality(array_positions(old.earlier_hashes, new.payload_hash)) > 1
                            THEN new.payload_hash END;
  new.earlier_hashes := (old.payload_hash || old.earlier_hashes)[1 : 20];
  RETURN new;
END
$$;

COMMENT ON FUNCTION produce_changed_again() IS 'Keeps a fault from opening and closing by itself while a key''s payloads alternate.';

CREATE TRIGGER produce_changed_again
BEFORE UPDATE ON produce_changed
FOR EACH ROW WHEN (old.payload_hash <> new.payload_hash) EXECUTE FUNCTION produce_changed_again();

CREATE FUNCTION produce_accept_changed(ids uuid[], reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH open AS (
    SELECT id
    FROM produce_changed
    WHERE id IN (SELECT unnest(ids)) AND accepted_hash IS DISTINCT FROM payload_hash
    -- In the order in which produce locks them.
    ORDER BY id
    FOR UPDATE
  ),
  accepted AS (
    UPDATE produce_changed SET accepted_hash = payload_hash WHERE id IN (TABLE open) RETURNING id
  )
  SELECT twinbox_audit_add('accept_changed', reason, array_agg(CAST(id AS text)))
  FROM accepted
$$;

COMMENT ON FUNCTION produce_accept_changed(uuid[], text) IS 'Accepts that the changed payloads of these events were not sent. It sends nothing.';

CREATE FUNCTION produce_changed_summary()
RETURNS TABLE (topic_name text, source text, count bigint, last_seen_at timestamptz, advice text)
LANGUAGE sql
STABLE
AS $$
  WITH open AS NOT MATERIALIZED (
    SELECT * FROM produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash
  )
  SELECT topic_name, source, count(*), max(last_seen_at),
         format('Not sent, because the event_key is known with another payload: %s%s. Send corrections under a new event_key, then run accept-changed.',
                array_to_string(ARRAY(SELECT left(event_key, 100) FROM open WHERE topic_name = o.topic_name AND source = o.source
                                      ORDER BY last_seen_at DESC, event_key LIMIT 5), ', '),
                CASE WHEN count(*) > 5 THEN format(' and %s more, which changed-rows lists', count(*) - 5) END)
  FROM open AS o
  GROUP BY topic_name, source
$$;

COMMENT ON FUNCTION produce_changed_summary() IS 'Counts the changed rows that nobody has accepted, and names the newest.';

-- Amounts -----------------------------------------------------------------------------------------------------------------

CREATE TABLE reconcile_pair (
  consumer        text COLLATE "C" NOT NULL,
  name            text COLLATE "C" NOT NULL,
  scheduled_since timestamptz,
  removed_at      timestamptz,
  CONSTRAINT reconcile_pair_pkey PRIMARY KEY (consumer, name)
);

COMMENT ON TABLE reconcile_pair IS 'The pairs of totals that a consumer''s maintain has found in its folder.';
COMMENT ON COLUMN reconcile_pair.name IS 'Empty if a nightly run is expected, but the folder has no pair.';
COMMENT ON COLUMN reconcile_pair.scheduled_since IS 'Since when a nightly run is expected (twinbox.reconcile.scheduled), or NULL.';
COMMENT ON COLUMN reconcile_pair.removed_at IS 'When maintain last started without this pair. Earlier results no longer count.';

CREATE FUNCTION reconcile_expect(its_consumer text, names text[], nightly boolean)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_pair AS p (consumer, name, scheduled_since, removed_at)
  SELECT its_consumer, name, CASE WHEN nightly AND bool_or(is_there) THEN now() END, CASE WHEN NOT bool_or(is_there) THEN now() END
  FROM (SELECT unnest(CASE WHEN nightly AND names = '{}' THEN '{""}' ELSE names END), true
        UNION SELECT name, false FROM reconcile_pair WHERE consumer = its_consumer
        UNION SELECT name, false FROM reconcile_result WHERE consumer = its_consumer) AS known (name, is_there)
  GROUP BY name
  ORDER BY name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey
  DO UPDATE SET scheduled_since = CASE WHEN excluded.scheduled_since IS NOT NULL THEN coalesce(p.scheduled_since, now()) END,
                removed_at = excluded.removed_at
$$;

COMMENT ON FUNCTION reconcile_expect(text, text[], boolean) IS 'Records which pairs a consumer has, and whether they are compared every night.';

CREATE FUNCTION reconcile_status()
RETURNS TABLE (consumer text, name text, state text, verdict bigint, latest bigint, balanced_at timestamptz, unconfirmed_since timestamptz)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT p.consumer, p.name,
         CASE WHEN different.id IS NOT NULL THEN 'different'
              -- Two nights, and two hours for the run. TwinboxReconcileOverdue has the same limit.
              WHEN unconfirmed.since < now() - interval '50 hours' THEN 'overdue'
              ELSE coalesce(latest.result, 'not compared yet') END,
         coalesce(different.id, balanced.id), latest.id, balanced.checked_at, unconfirmed.since
  FROM (reconcile_pair FULL JOIN (SELECT DISTINCT consumer, name FROM reconcile_result) AS compared USING (consumer, name)) AS p
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name ORDER BY checked_at DESC LIMIT 1) AS latest ON true
  LEFT JOIN LATERAL (SELECT * FROM reconcile_result WHERE consumer = p.consumer AND name = p.name AND result = 'balanced'
                     ORDER BY checked_at DESC LIMIT 1) AS balanced ON true
  CROSS JOIN LATERAL (SELECT max(checked_at) FROM reconcile_result
                      WHERE consumer = p.consumer AND name = p.name AND result = 'balanced' AND scheduled) AS confirmed (at)
  LEFT JOIN LATERAL (
    SELECT id
    FROM reconcile_result AS d
    WHERE consumer = p.consumer AND name = p.name AND result = 'different'
      -- The span of a nightly run moves on with the billing period. Its end can move back, as during a backfill.
      AND NOT EXISTS (SELECT FROM reconcile_result
                      WHERE consumer = d.consumer AND name = d.name AND result = 'balanced' AND checked_at > d.checked_at
                        AND (scheduled OR since <= d.since) AND until >= d.until)
    ORDER BY checked_at DESC
    LIMIT 1) AS different ON true
  CROSS JOIN LATERAL (SELECT CASE WHEN p.scheduled_since IS NOT NULL THEN greatest(p.scheduled_since, confirmed.at) END) AS unconfirmed (since)
  WHERE p.removed_at IS NULL OR latest.checked_at > p.removed_at
$$;

COMMENT ON FUNCTION reconcile_status() IS
  'Where each pair stands. A difference stands until a later run balances whose span covers it. A scheduled run need only cover its end. verdict is the id of that difference, or else of the last result that balanced. unconfirmed_since is NULL unless a nightly run is expected.';

CREATE FUNCTION reconcile_describe(amounts jsonb)
RETURNS text
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT string_agg(
    CASE WHEN n > 5 THEN '...' ELSE concat_ws(' ',
      (SELECT string_agg(coalesce(value, 'NULL'), ' ') FROM jsonb_each_text(nullif(a -> 'group', 'null'))), a ->> 'column',
      CASE WHEN CAST(a ->> 'bigquery' AS numeric) = CAST(a ->> 'postgres' AS numeric) THEN a ->> 'postgres'
           ELSE format('%s in BigQuery, %s in PostgreSQL', coalesce(a ->> 'bigquery', 'none'), coalesce(a ->> 'postgres', 'none')) END)
    END, '; ' ORDER BY n)
  FROM jsonb_array_elements(amounts) WITH ORDINALITY AS amount (a, n)
  WHERE n <= 6
$$;

COMMENT ON FUNCTION reconcile_describe(jsonb) IS 'The first totals or examples of a row of reconcile_result, as one line.';
