SELECT CAST(order_id AS STRING) AS event_key, payload, ordering_key, ordered_at AS watermark
FROM shop.orders
WHERE ordered_at >= @since
  AND ordered_at < @until
ORDER BY ordered_at
