SELECT order_id, 100 * COUNT(*) AS total
FROM shop.orders
WHERE ordered_at >= @since
  AND ordered_at < @until
GROUP BY order_id
