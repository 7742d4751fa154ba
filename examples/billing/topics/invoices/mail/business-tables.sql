CREATE TABLE invoice_mail (
  invoice_id text PRIMARY KEY,
  mail_id    text NOT NULL
);
