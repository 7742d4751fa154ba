-- Books a payment's outcome once, even if Stripe reports it in two events with different ids.
INSERT INTO ledger (object_id, type, payment_id, minor_units, currency)
VALUES (:#${body[data][object][id]}, :#${header.type}, :#${body[data][object][id]},
        :#${body[data][object][amount]}, :#${body[data][object][currency]})
ON CONFLICT (object_id, type) DO NOTHING
