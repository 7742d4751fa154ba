-- Compares what the shop has sold with what its consumers have stored.
SELECT 'charged' AS what, (SELECT sum(total) FROM sale WHERE payment_method !~ 'Declined|insufficientFunds') AS shop,
       (SELECT sum(total) FROM payment_outcome WHERE status = 'succeeded') AS consumer
UNION ALL
SELECT 'refunded', (SELECT sum(refund) FROM sale), (SELECT sum(amount) FROM refund WHERE status = 'succeeded')
UNION ALL
SELECT 'charged back', (SELECT sum(total) FROM sale WHERE payment_method ~ 'dispute'), (SELECT sum(charged_back) FROM payment_outcome)
UNION ALL
SELECT 'ordered items', (SELECT sum(quantity) FROM sold), (SELECT sum(quantity) FROM demand)
UNION ALL
(SELECT 'reserved: ' || sku, (SELECT sum(quantity) FROM sold WHERE sold.sku = stock.sku AND NOT cancelled), reserved FROM stock ORDER BY sku)
