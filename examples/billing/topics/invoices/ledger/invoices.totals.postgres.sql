-- Adds up each account's entries for each invoice.
SELECT invoice_id,
       sum(entry.amount) FILTER (WHERE account = 'receivable') AS total_receivable,
       sum(-entry.amount) FILTER (WHERE account = 'revenue') AS total_revenue
FROM invoice
JOIN ledger_entry AS entry USING (invoice_id)
WHERE issued_at >= :since
  AND issued_at < :until
GROUP BY invoice_id
