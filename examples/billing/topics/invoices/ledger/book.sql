-- Debits the customer and credits revenue. A credit note does the opposite.
INSERT INTO ledger_entry (invoice_id, account, amount)
SELECT :#invoice_id, account, sign * CAST(:#amount AS numeric)
FROM (VALUES ('receivable', 1), ('revenue', -1)) AS side (account, sign)
