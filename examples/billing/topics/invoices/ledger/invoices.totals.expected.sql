-- Returns each invoice's amount. reconcile compares it with the invoice's entries, which ledger.totals.* compare with BigQuery.
SELECT invoice_id, amount AS total_receivable, amount AS total_revenue
FROM invoice
WHERE issued_at >= :since
  AND issued_at < :until
