-- Reads the events that appeared between @since and @until.
SELECT
  -- Each event key is emitted only once, even if its row changes later. If rows are updated in place, add a version to the key,
  -- as in CONCAT(event.id, '/', UNIX_MICROS(event.updated_at)). The handler then gets an event for each version.
  event.id AS event_key,
  TO_JSON_STRING(event) AS payload,
  TO_JSON_STRING(STRUCT(event.type AS type)) AS attributes,
  event.updated_at AS watermark
FROM shop.orders AS event
WHERE event.updated_at >= @since
  AND event.updated_at < @until
