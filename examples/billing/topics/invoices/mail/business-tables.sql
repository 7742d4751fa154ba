CREATE TABLE customer (
  customer_id text PRIMARY KEY,
  name        text NOT NULL,
  email       text NOT NULL
);

CREATE TABLE invoice_mail (
  invoice_id text PRIMARY KEY,
  mail_id    text NOT NULL
);

-- The customers of the sample rows.
INSERT INTO customer
VALUES ('C-1', 'Customer 1', 'c1@example.com'), ('C-2', 'Customer 2', 'c2@example.com'), ('C-3', 'Customer 3', 'c3@example.com');
