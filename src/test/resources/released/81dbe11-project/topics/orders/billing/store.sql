-- Stores an event. Each parameter is a field of its payload.
INSERT INTO billing_orders (id, amount)
VALUES (:#id, :#amount)
