-- Removes the payload, attributes, response and error text of events from every table in this database. If they have not taken effect, this consumer never applies them.
-- @ids     The events' ids or event keys, the keys of other publishers' messages, or the ids of stored messages, separated by commas
-- @reason  Why, for example a ticket number. It is kept in the audit trail, so leave out personal data
WITH given (id) AS (
  SELECT CASE WHEN id ~ '^[0-9]{1,18}$' OR twinbox_uuid(id) IS NOT NULL OR inbox_knows(:consumer, id) THEN id
              ELSE coalesce(CAST(outbox_id_of(:topic, :source, id) AS text), id) END
  FROM unnest(array_remove(regexp_split_to_array(:ids, '\s*,\s*'), '')) AS id
),
-- With another twinbox.consume.key, the inbox does not know an event by its id.
event AS (
  SELECT twinbox_uuid(id) AS id
  FROM given
  WHERE :key_parts <> 'attributes.outbox_id'
),
wanted AS (
  SELECT id FROM given
  UNION
  SELECT inbox_message_key(:key_parts, o.payload, CAST(o.attributes || jsonb_build_object('outbox_id', id) AS json), done.message_id)
  FROM event
  JOIN pubsub_outbox AS o USING (id)
  LEFT JOIN pubsub_outbox_done AS done USING (id)
  WHERE :topic IN (o.topic_name, '')
  UNION
  SELECT coalesce(l.idempotency_key, CAST(l.id AS text))
  FROM event
  JOIN transactional_inbox_dead_letter AS l ON l.consumer = :consumer
   AND CAST(event.id AS text) = substring(CAST(l.attributes AS text) FROM '"outbox_id": ?"([^"]*)"')
)
SELECT id, result
FROM twinbox_erase(:topic, :consumer, ARRAY(SELECT id FROM wanted WHERE id IS NOT NULL ORDER BY id), :reason)
