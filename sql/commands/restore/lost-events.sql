-- Returns the events that a consumer may have lost in a database restore. They come in order, in batches for the function inbox_restore.
WITH event AS (
  SELECT o.seq, o.ordering_key, message.key, octet_length(o.payload) AS bytes, d.message_id, d.done_at, q.due_at = 'infinity' AS dead,
         o.created_at < coalesce(CAST(:stopped AS timestamptz), 'infinity') AS early,
         i.consumer IS NOT NULL OR m.id IS NOT NULL AS received,
         m.state = 'discarded' AS discarded
  FROM pubsub_outbox AS o
  LEFT JOIN pubsub_outbox_queue AS q ON q.seq = o.seq
  LEFT JOIN pubsub_outbox_done AS d ON d.id = o.id
  CROSS JOIN LATERAL (
    SELECT CASE
             WHEN :key_parts = 'attributes.outbox_id' THEN CAST(o.id AS text)
             ELSE inbox_message_key(:key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', o.id) AS json), d.message_id)
           END AS key
    OFFSET 0) AS message
  LEFT JOIN transactional_inbox AS i ON i.consumer = :consumer AND i.idempotency_key = message.key
  LEFT JOIN inbox_message AS m ON m.consumer = :consumer AND m.key = message.key
  WHERE o.topic_name = :topic
    AND o.attributes @> CAST(:attributes AS jsonb)
    -- Include events that are still in the queue, because dispatch may have published them without recording it yet.
    AND (q.seq IS NOT NULL OR d.message_id IS NOT NULL AND d.done_at >= :from)
),
in_its_key AS (
  SELECT *,
         -- The restore may have lost any event created before the consumer stopped ("early"). Also include its predecessors with the same ordering
         -- key, because created_at does not always follow the order of the events.
         early OR ordering_key IS NOT NULL AND bool_or(early) OVER later AS affected,
         ordering_key IS NOT NULL AND bool_or(received AND discarded IS NOT TRUE) OVER later AS overtaken
  FROM event
  WINDOW later AS (PARTITION BY ordering_key ORDER BY seq DESC)
),
lost AS (
  SELECT *, div(sum(bytes + 500) OVER (ORDER BY seq), 2000000) AS batch, count(*) OVER () AS total, min(done_at) OVER () AS oldest
  FROM in_its_key
  WHERE affected AND NOT received
)
SELECT jsonb_agg(jsonb_build_object(
         'seq', seq, 'key', key, 'payload', encode(o.payload, 'base64'),
         'attributes', CASE WHEN o.attributes ->> 'outbox_doubt' IS NULL THEN outbox_add_doubt(o.attributes, o.created_at) ELSE o.attributes END
                       || jsonb_build_object('outbox_id', o.id),
         'ordering_key', o.ordering_key, 'message_id', coalesce(message_id, CAST(o.id AS text)), 'created_at', o.created_at,
         'problem', CASE
                      WHEN key IS NULL THEN 'Restored. It has no key (twinbox.consume.key)'
                      WHEN overtaken THEN 'Restored. A later event of its ordering key has overtaken it'
                      WHEN dead THEN 'Restored. It is a dead event in the outbox'
                    END)) AS events,
       count(*) AS size, min(total) AS total, (min(oldest) < CAST(:backup AS timestamptz) - interval '1 minute') IS TRUE AS has_old
FROM lost
JOIN pubsub_outbox AS o USING (seq)
GROUP BY batch
ORDER BY batch
