-- Puts an event of a test into the outbox.
SELECT outbox_put(
  topic        => coalesce(event.topic_name, :topic),
  payload      => CAST(:payload AS bytea),
  attributes   => event.attributes,
  ordering_key => nullif(event.ordering_key, ''),
  event_key    => event.event_key,
  source       => coalesce(event.source, 'service'))
FROM json_to_record(CAST(:event AS json))
  AS event (topic_name text, attributes text, ordering_key text, event_key text, source text)
