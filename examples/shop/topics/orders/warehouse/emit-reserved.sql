-- Emits an event for each item. They are published only if this transaction commits.
-- With the event_key, an event keeps its id if this runs again after a restore.
SELECT outbox_put('stock', jsonb_build_object('order_id', order_id, 'sku', sku, 'quantity', sum(quantity)), '{"type": "stock.reserved"}',
                  event_key => order_id || '/placed/' || sku)
FROM order_line
WHERE order_id = :#order_id
GROUP BY order_id, sku
