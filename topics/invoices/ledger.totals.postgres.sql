-- Returns what the ledger has for each customer. The ledger keeps euros only, and occurred_at is the row's updated_at.
SELECT customer_id, event_type, 'EUR' AS currency, sum(total) AS total, count(*) AS total_entries
FROM ledger_entry
WHERE occurred_at >= :since
  AND occurred_at < :until
GROUP BY customer_id, event_type
