-- Marks an order as cancelled. The message fails if the order is unknown, or was cancelled before.
UPDATE shop_order
SET status = 'cancelled'
WHERE order_id = :#order_id
  AND status = 'placed'
