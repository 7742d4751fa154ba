-- Begins a transaction that PostgreSQL refuses to commit. If something ends it, all later transactions of the session are read-only.
SET default_transaction_read_only = on;
COMMIT AND CHAIN;
-- A commit runs the query of a WITH HOLD cursor, and this query always fails. A deferred trigger would also fire on SET CONSTRAINTS.
DECLARE never_commit CURSOR WITH HOLD FOR SELECT CAST('Twinbox never commits here ' || random() AS int)
