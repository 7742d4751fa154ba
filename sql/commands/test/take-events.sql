-- Removes the topic's events from the outbox and returns them. Tests can sort by other_order to deliver them in a second order that Pub/Sub allows.
WITH queued AS (
  DELETE FROM pubsub_outbox_queue
  WHERE topic_name = :topic
),
events AS (
  DELETE FROM pubsub_outbox
  WHERE topic_name = :topic
  RETURNING *
)
SELECT CAST(id AS text) AS id,
       CAST(1000000000000000 + seq AS text) AS message_id,
       payload,
       ordering_key,
       CAST(attributes || jsonb_build_object('outbox_id', id) AS text) AS attributes,
       -min(seq) OVER (PARTITION BY coalesce(ordering_key, CAST(id AS text))) AS other_order
FROM events
ORDER BY seq
