-- Returns one batch of the topic's past events, as JSON for the function inbox_store_history.
SELECT count(*) AS size,
       jsonb_agg(jsonb_build_object(
         'seq', position, 'key', message.key, 'payload', encode(event.payload, 'base64'), 'attributes', sent, 'ordering_key', event.ordering_key,
         'message_id', message_id, 'created_at', emitted_at, 'waived', is_waived,
         'problem', CASE WHEN message.key IS NULL THEN 'Restored. It has no key (twinbox.consume.key)' END)) AS events,
       jsonb_agg(message.key) AS keys
FROM history AS h
CROSS JOIN LATERAL (
  SELECT payload, attributes, ordering_key FROM pubsub_outbox WHERE seq = h.seq
  UNION ALL
  SELECT payload, outbox_attributes(CAST(attributes AS jsonb)), ordering_key FROM source_row WHERE line = h.line AND h.seq IS NULL
  OFFSET 0) AS event
-- The event is new to this consumer, so remove the attributes that mark it as a possible duplicate. After a database restore, keep outbox_doubt,
-- because the consumer may have handled the event and lost the record of it.
CROSS JOIN LATERAL (
  SELECT event.attributes - 'outbox_created_at' - CASE WHEN :is_restored THEN '{}' ELSE ARRAY['outbox_doubt'] END
           || jsonb_build_object('outbox_id', h.id) AS sent) AS attributes
CROSS JOIN LATERAL (
  SELECT CASE
           WHEN :key_parts = 'attributes.outbox_id' THEN CAST(h.id AS text)
           ELSE inbox_message_key(:key_parts, event.payload, CAST(sent AS json), message_id)
         END AS key
  OFFSET 0) AS message
WHERE batch = :batch
