-- The tables that several consumers use.
CREATE TABLE customer (
  customer_id text PRIMARY KEY,
  name        text NOT NULL,
  email       text NOT NULL
);

-- A credit note is an invoice with a negative amount.
CREATE TABLE invoice (
  invoice_id  text PRIMARY KEY,
  customer_id text NOT NULL,
  month       text NOT NULL,
  amount      numeric(14, 2) NOT NULL,
  items       int NOT NULL,          -- how many rows of usage it adds to the month
  issued_at   timestamptz NOT NULL,  -- the event's watermark, by which the totals select invoices
  paid_at     timestamptz            -- set by the system that receives payments
);
