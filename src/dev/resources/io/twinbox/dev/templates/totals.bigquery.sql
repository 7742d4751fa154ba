-- Returns what the ledger should have for each row. `twinbox reconcile` compares it with %TOPIC%.totals.postgres.sql (docs/reconcile.md).
SELECT id, SUM(amount) AS total, COUNT(*) AS total_rows, MAX(updated_at) AS watermark
FROM %SOURCE%
WHERE type = 'created'
  -- The same start date as in query.sql.
  AND (happened_on >= '%START%' OR happened_on IS NULL)
GROUP BY id
