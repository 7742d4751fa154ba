-- A credit note is an invoice with a negative amount.
CREATE TABLE invoice (
  invoice_id  text PRIMARY KEY,
  customer_id text NOT NULL,
  month       text NOT NULL,
  amount      numeric(14, 2) NOT NULL,
  issued_at   timestamptz NOT NULL  -- the event's watermark, by which the totals select invoices
);

-- Debits are positive and credits negative, so the entries of an invoice add up to 0.
CREATE TABLE ledger_entry (
  invoice_id text NOT NULL REFERENCES invoice,
  account    text NOT NULL CHECK (account IN ('receivable', 'revenue')),
  amount     numeric(14, 2) NOT NULL,
  booked_at  timestamptz NOT NULL DEFAULT now(),
  reason     text  -- only for a correcting entry
);
CREATE INDEX ON ledger_entry (invoice_id);
