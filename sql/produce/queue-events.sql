-- Emits one page of query rows in its own transaction: new events go to the outbox, and invalid rows to produce_reject.
WITH page AS MATERIALIZED (
  SELECT c.*, known_hash, CASE WHEN c.refusal IS NULL THEN CAST(c.attributes AS jsonb) END AS parsed
  FROM produce_check_rows(:#${properties:topic.name}, :#${properties:twinbox.source},
                          CAST(:#event_key AS text[]), CAST(:#payload AS bytea[]), CAST(:#attributes AS text[]),
                          CAST(:#ordering_key AS text[]), CAST(:#topic_name AS text[]), CAST(:#watermark AS timestamptz[])) AS c,
       produce_known(c.id)
),
queued AS (
  INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes, ordering_key)
  SELECT id, topic_name, source, event_key, payload,
         -- If a BigQuery row is older than a recent database restore, its event may already have been published, and the restore may have
         -- erased the record of that. Warn consumers with the attribute outbox_doubt.
         CASE WHEN watermark < restore.until THEN outbox_attributes(parsed) || outbox_doubt(least(watermark, restore.backup)) ELSE outbox_attributes(parsed) END,
         ordering_key
  FROM page, (SELECT min(backup), max(doubt_until) FROM twinbox_restore WHERE doubt_until > now() - interval '35 days') AS restore (backup, until)
  -- Setting twinbox.checked tells the outbox's trigger not to validate the rows a second time.
  WHERE refusal IS NULL AND known_hash IS NULL AND (SELECT set_config('twinbox.checked', 'on', true)) = 'on'
    AND (SELECT coalesce(
           CASE WHEN :#${properties:twinbox.produce.until} <> '' THEN produce_refuse_copies(
             :#${properties:topic.name}, :#${properties:twinbox.source}, array_agg(event_key)) END,
           produce_refuse_early_start(
             :#${properties:topic.name}, :#${properties:twinbox.source},
             array_agg(topic_name), array_agg(event_key), array_agg(payload_hash), array_agg(watermark)))
         FROM page WHERE known_hash IS NULL) IS NULL
  -- Sort by id, so that concurrent runs cannot deadlock. If any event has an ordering key, keep the query's order instead.
  ORDER BY CASE WHEN NOT EXISTS (SELECT FROM page WHERE ordering_key IS NOT NULL) THEN id END, line
  ON CONFLICT ON CONSTRAINT pubsub_outbox_id_unique DO NOTHING
  RETURNING id
),
changed AS (
  INSERT INTO produce_changed AS k (id, topic_name, source, event_key, known_hash, payload_hash)
  SELECT DISTINCT ON (e.id) e.id, e.topic_name, e.source, e.event_key, e.first_hash, e.content_hash
  FROM (SELECT *, coalesce(known_hash, first_value(payload_hash) OVER event) AS first_hash,
               produce_content_hash(payload_hash, attributes_hash, CASE WHEN known_hash IS NULL THEN first_value(attributes_hash) OVER event
                                                                        ELSE produce_known_attributes(id) END) AS content_hash
        FROM page, LATERAL (SELECT outbox_attributes_hash(parsed)) AS own (attributes_hash)
        WHERE refusal IS NULL
        WINDOW event AS (PARTITION BY id ORDER BY line)) AS e
  WHERE e.content_hash <> e.first_hash
  ORDER BY e.id, e.line DESC
  ON CONFLICT ON CONSTRAINT produce_changed_pkey
  DO UPDATE SET payload_hash = excluded.payload_hash, last_seen_at = now(), times_seen = k.times_seen + 1
  RETURNING id
),
rejected AS (
  INSERT INTO produce_reject (id, topic_name, source, event_key, reason, payload, attributes, ordering_key, watermark)
  SELECT DISTINCT ON (j.id) j.*
  FROM (SELECT CAST(md5(concat_ws(chr(31), topic_name, source, event_key, payload_hash, attributes)) AS uuid) AS id,
               topic_name, source, event_key, refusal, payload, attributes, ordering_key, watermark
        FROM page
        WHERE refusal IS NOT NULL) AS j
  ON CONFLICT ON CONSTRAINT produce_reject_pkey
  DO UPDATE SET reason = excluded.reason, watermark = excluded.watermark, last_seen_at = now()
  RETURNING id
)
UPDATE produce_run
SET bytes_billed = CAST(:#${variable.bytesBilled} AS bigint),
    rows_read = rows_read + (SELECT count(*) FROM page),
    rows_queued = rows_queued + (SELECT count(*) FROM queued),
    rows_changed = rows_changed + (SELECT count(*) FROM changed),
    rows_rejected = rows_rejected + (SELECT count(*) FROM rejected),
    -- Ignore rows that are dated in the future. If the watermark advanced to them, later runs would skip rows.
    newest = greatest(newest, (SELECT max(watermark) FILTER (WHERE watermark <= started_at) FROM page))
WHERE run_id = CAST(:#${variable.run[run_id]} AS uuid)
