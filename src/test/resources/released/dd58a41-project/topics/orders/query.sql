-- Reads the events that appeared between @since and @until.
SELECT
  -- Each event key is emitted only once, even if its row changes later. To get an event for each version of a row, add a version that
  -- survives a reload of the table, as in CONCAT(event.id, '/', event.version). Never put the load time into the key.
  event.id AS event_key,
  TO_JSON_STRING(event) AS payload,
  TO_JSON_STRING(STRUCT(event.type AS type)) AS attributes,
  event.updated_at AS watermark
FROM shop.orders AS event
WHERE event.updated_at >= @since
  AND event.updated_at < @until
  -- The table must keep each row's updated_at. If a reload renews it, the rows from before twinbox.produce.from are emitted too.
  -- To make a reload harmless, list the payload's columns without updated_at, and add a start date (docs/query.md#reloaded-tables):
  -- AND event.happened_on >= '2026-01-01'
