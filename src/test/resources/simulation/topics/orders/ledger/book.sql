WITH booked AS (
  INSERT INTO booking
  VALUES (simulation.handle('ledger', :#order), :#origin, CAST(:#at AS timestamptz), 100)
  RETURNING order_id
)
SELECT CASE WHEN delay IS NULL THEN outbox_put('receipts', payload, event_key => CAST(order_id AS text))
            ELSE outbox_schedule('receipts', payload, event_key => CAST(order_id AS text), due_at => now() + delay) END
FROM booked, jsonb_build_object('order', order_id) AS payload
LEFT JOIN simulation.receipt_delay ON true
