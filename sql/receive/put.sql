-- Emits a webhook's event, unless its key is known, and returns the event's id.
SELECT outbox_receive(:#${properties:topic.name}, :#${properties:twinbox.receive.source},
                      :#${variable.eventKey}, :#${body}, CAST(:#${variable.attributes} AS jsonb))
