-- Debits are positive and credits negative, so the entries of an invoice add up to 0.
CREATE TABLE ledger_entry (
  invoice_id text NOT NULL REFERENCES invoice,
  account    text NOT NULL CHECK (account IN ('receivable', 'revenue')),
  amount     numeric(14, 2) NOT NULL,
  booked_at  timestamptz NOT NULL DEFAULT now(),
  reason     text  -- only for a correcting entry
);
CREATE INDEX ON ledger_entry (invoice_id);
