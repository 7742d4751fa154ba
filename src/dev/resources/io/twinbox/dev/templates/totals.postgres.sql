-- Returns what the ledger has for each row.
SELECT id, sum(amount) AS total, count(*) AS total_rows
FROM %TABLE%
GROUP BY id
