-- Books a chargeback or its reversal once, without Stripe's fee. One payment can have several disputes.
INSERT INTO ledger (object_id, type, payment_id, minor_units, currency)
VALUES (:#${body[data][object][id]}, :#${header.type}, :#${body[data][object][payment_intent]},
        :#${body[data][object][amount]}, :#${body[data][object][currency]})
ON CONFLICT (object_id, type) DO NOTHING
