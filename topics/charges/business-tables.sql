-- The consumer's own table. It has no unique constraint, so that tests can detect a second charge.
CREATE TABLE IF NOT EXISTS charge (
  invoice_id text NOT NULL,
  total      numeric(38, 9) NOT NULL,
  charge_id  text,
  status     text NOT NULL,
  reason     text
);
