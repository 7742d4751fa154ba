-- Begins a transaction that PostgreSQL refuses to commit. Later transactions in the session are read-only, in case the tested SQL ends this one.
SET default_transaction_read_only = on;
COMMIT AND CHAIN;
-- Make COMMIT fail. PostgreSQL runs the query of a WITH HOLD cursor at commit, and this query always raises an error. A failing deferred
-- trigger would not do, because SET CONSTRAINTS would fire it before the commit.
DECLARE never_commit CURSOR WITH HOLD FOR SELECT CAST('Twinbox never commits here ' || random() AS int)
