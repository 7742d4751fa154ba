-- Returns what billing has asked Stripe for, even if the card was declined. A payment without an order counts in every time range.
SELECT order_id, payment.total, 1 AS total_orders
FROM payment
LEFT JOIN placed_order USING (order_id)
WHERE placed_at IS NULL
   OR placed_at >= :since AND placed_at < :until
