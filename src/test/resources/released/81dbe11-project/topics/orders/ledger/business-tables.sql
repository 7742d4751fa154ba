-- The consumer's tables, for check, test and run. In production, your migrations or `twinbox grant --create-tables` create them.
-- Sample rows go into a sample-rows.sql beside this file, which never runs in production.
CREATE TABLE ledger_orders (
  id     text NOT NULL,
  amount numeric(12, 2) NOT NULL
);

CREATE TABLE event_audit (type text NOT NULL);
