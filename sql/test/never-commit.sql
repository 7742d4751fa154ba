-- Begins a transaction that PostgreSQL refuses to commit. If something ends it, all later transactions of the session are read-only.
SET default_transaction_read_only = on;
COMMIT AND CHAIN;
-- A commit runs the query of such a cursor, and this one fails. Unlike a deferred trigger, it does not react to SET CONSTRAINTS.
DECLARE never_commit CURSOR WITH HOLD FOR SELECT CAST('Twinbox never commits here ' || random() AS int)
