SELECT order_id AS number, amount AS total FROM booking WHERE ordered_at >= :since AND ordered_at < :until AND origin ~ 'ORIGINS'
