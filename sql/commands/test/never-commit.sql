-- Begins a transaction that PostgreSQL refuses to commit. If something ends it, all later transactions of the session are read-only.
SET default_transaction_read_only = on;
COMMIT AND CHAIN;
-- Make COMMIT fail. PostgreSQL runs the query of a WITH HOLD cursor at commit, and this query always raises an error. A failing deferred
-- trigger would not do, because SET CONSTRAINTS would fire it before the commit.
DECLARE never_commit CURSOR WITH HOLD FOR SELECT CAST('Twinbox never commits here ' || random() AS int)
