SELECT order_id, sum(amount) AS total
FROM booking
WHERE origin = 'QUERY'
  AND ordered_at >= :since
  AND ordered_at < :until
GROUP BY order_id
