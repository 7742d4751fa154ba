-- What Stripe has responded to billing's request. For a bank debit, the status stays 'processing', so read payment_outcome instead.
CREATE TABLE payment (
  order_id   text PRIMARY KEY,
  total      numeric(12, 2) NOT NULL,
  payment_id text NOT NULL,
  status     text NOT NULL
);

-- What Stripe's webhooks have reported. There is no foreign key: a webhook can overtake billing, or be about another system's payment.
CREATE TABLE ledger (
  object_id   text NOT NULL,
  type        text NOT NULL,
  payment_id  text,
  minor_units bigint NOT NULL,
  currency    text NOT NULL,
  PRIMARY KEY (object_id, type)
);
CREATE INDEX ON ledger (payment_id);

-- The state of each order's payment. It depends only on which rows exist, so they can arrive in any order.
CREATE VIEW payment_outcome AS
SELECT order_id, payment_id, total,
       CASE WHEN 'payment_intent.succeeded' = ANY (types) THEN 'succeeded'
            WHEN status = 'processing' AND types && '{payment_intent.payment_failed,payment_intent.canceled}' THEN 'failed'
            ELSE status END AS status,
       round(coalesce(withdrawn, 0) / 100, 2) AS charged_back
FROM payment,
     LATERAL (SELECT array_agg(type) AS types,
                     sum(CASE type WHEN 'charge.dispute.funds_withdrawn' THEN minor_units
                                   WHEN 'charge.dispute.funds_reinstated' THEN -minor_units END) AS withdrawn
              FROM ledger
              WHERE ledger.payment_id = payment.payment_id) AS reported;
