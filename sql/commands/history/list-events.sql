-- Lists the topic's published events: first the events that only BigQuery still has, in query order, and then the events in the outbox.
WITH event AS (
  SELECT DISTINCT ON (d.id)
         d.id, d.message_id, d.source, d.payload_hash, d.done_at, coalesce(o.created_at, d.done_at) AS emitted_at, o.seq, r.line,
         octet_length(coalesce(o.payload, r.payload)) AS bytes,
         CASE WHEN o.seq IS NULL THEN r.ordering_key ELSE o.ordering_key END IS NOT NULL AS is_ordered,
         o.seq IS NULL AND substr(sha256(r.payload), 1, 16) <> d.payload_hash AS has_changed,
         coalesce(o.attributes, outbox_attributes(CAST(r.attributes AS jsonb))) AS attributes
  FROM pubsub_outbox_done AS d
  LEFT JOIN pubsub_outbox AS o ON o.id = d.id
  LEFT JOIN source_row AS r ON r.id = d.id AND r.payload IS NOT NULL
  WHERE d.topic_name = :topic AND d.message_id IS NOT NULL AND d.done_at >= :from
    AND NOT EXISTS (
      SELECT
      FROM (SELECT unnest(ids) FROM twinbox_audit WHERE action = 'erase') AS erased (id)
      WHERE erased.id = CAST(d.id AS text))
  ORDER BY d.id, has_changed, r.line
),
placed AS (
  SELECT *,
         CASE
           WHEN seq IS NULL THEN line
           -- A republished event looks new in the outbox, although it is old. So sort it by its position in the BigQuery result.
           WHEN jsonb_exists(attributes, 'outbox_created_at') AND emitted_at < (SELECT max(emitted_at) FROM event WHERE seq IS NULL) THEN line
         END AS early
  FROM event
  WHERE coalesce(seq, line) IS NULL OR attributes @> CAST(:attributes AS jsonb)
)
INSERT INTO history
SELECT row_number() OVER in_order, div(sum(bytes + 500) OVER in_order, 2000000), id, message_id, emitted_at, seq, line, is_ordered,
       has_changed, CASE WHEN done_at < CAST(:waive_until AS timestamptz) THEN emitted_at < CAST(:calls_from AS timestamptz) END, source, payload_hash
FROM placed
WINDOW in_order AS (ORDER BY early, seq ROWS UNBOUNDED PRECEDING)
