-- Returns what the ledger must have for each customer. reconcile compares it with ledger.totals.postgres.sql (docs/reconcile.md).
SELECT customer_id, event_type, currency, SUM(total) AS total, COUNT(*) AS total_entries
FROM billing.invoices
WHERE (issued_on >= '2020-01-01' OR issued_on IS NULL)
  AND updated_at >= @since
  AND updated_at < @until
GROUP BY customer_id, event_type, currency
