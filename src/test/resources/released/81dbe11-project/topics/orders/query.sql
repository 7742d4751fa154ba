-- Reads the events that appeared between @since and @until. A reload of the table emits nothing again (docs/query.md#reloaded-tables).
SELECT
  -- Each event key is emitted only once, even if its row changes later. To get an event for each version of a row, add a version that
  -- survives a reload of the table, as in CONCAT(event.id, '/', event.version). Never put the load time into the key or the payload.
  event.id AS event_key,
  -- A row without a business date gets no payload, so it is rejected with an alarm.
  IF(event.happened_on IS NULL, NULL, TO_JSON_STRING(STRUCT(event.id, event.type, event.amount, event.happened_on))) AS payload,
  TO_JSON_STRING(STRUCT(event.type AS type)) AS attributes,
  event.updated_at AS watermark
FROM shop.orders AS event
WHERE event.updated_at >= @since
  AND event.updated_at < @until
  -- The start date is the day of twinbox.produce.from. Earlier rows are never emitted, even if a reload renews their updated_at.
  AND (event.happened_on >= '2026-01-01' OR event.happened_on IS NULL)
