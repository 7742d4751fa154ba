-- Stores an invoice.
INSERT INTO invoice (invoice_id, customer_id, month, amount, items, issued_at)
VALUES (:#invoice_id, :#customer_id, :#month, :#amount, :#items, :#issued_at)
