-- Stores an event. Each parameter is a field of its payload.
INSERT INTO ledger_orders (id, amount)
VALUES (:#id, :#amount)
