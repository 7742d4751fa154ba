WITH booked AS (
  INSERT INTO booking
  VALUES (simulation.handle('ledger', :#order), :#origin, CAST(:#at AS timestamptz), 100)
  RETURNING order_id
)
SELECT outbox_put('receipts', jsonb_build_object('order', order_id), event_key => CAST(order_id AS text))
FROM booked
