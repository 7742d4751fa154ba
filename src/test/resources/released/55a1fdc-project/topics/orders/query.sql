-- Reads the events that appeared between @since and @until.
SELECT
  event.id AS event_key,
  TO_JSON_STRING(event) AS payload,
  TO_JSON_STRING(STRUCT(event.type AS type)) AS attributes,
  event.updated_at AS watermark
FROM shop.orders AS event
WHERE event.updated_at >= @since
  AND event.updated_at < @until
