-- Emits a webhook's event, unless its key is known, and returns the event's id.
SELECT outbox_receive(:#topic, :#source, :#event_key, :#payload, CAST(:#attributes AS jsonb))
