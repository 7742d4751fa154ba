-- Reads the invoice events that appeared between @since and @until (docs/query.md describes the columns).
-- The start date keeps old invoices out if the table is reloaded (docs/query.md#reloaded-tables). The table must still keep updated_at,
-- which the ledger stores as the time of the event. Otherwise, every row is reported as changed, and the totals differ.
-- A row without issued_on gets no payload, so it is rejected with an alarm.
SELECT
  invoice.event_id AS event_key,
  IF(invoice.issued_on IS NULL, NULL, TO_JSON_STRING(invoice)) AS payload,
  invoice.updated_at AS watermark,
  TO_JSON_STRING(STRUCT(
    invoice.event_type AS event_type,
    '1' AS schema_version
  )) AS attributes
FROM billing.invoices AS invoice
WHERE invoice.updated_at >= @since
  AND invoice.updated_at < @until
  AND (invoice.issued_on >= '2020-01-01' OR invoice.issued_on IS NULL)
