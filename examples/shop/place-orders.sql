-- Simulates the shop: 200 orders of one to three lines. Every 10th is cancelled and refunded, every 7th gets 5.00 back, and 8 cards are declined.
-- Three orders are paid by bank debit: one succeeds, one fails, and one is charged back.
INSERT INTO stock (sku, on_hand)
SELECT unnest(ARRAY['chair', 'desk', 'lamp', 'rug', 'shelf']), 1000;

CREATE TABLE sold AS
SELECT 'O-' || n AS order_id,
       (ARRAY['chair', 'desk', 'lamp', 'rug', 'shelf'])[1 + (n + 2 * line) % 5] AS sku,
       1 + (n + line) % 4 AS quantity,
       9.99 + n * line % 37 * 1.01 AS price,
       CASE WHEN n % 25 = 1 THEN 'pm_card_chargeDeclined'
            WHEN n = 2 THEN 'pm_usBankAccount_success'
            WHEN n = 4 THEN 'pm_usBankAccount_insufficientFunds'
            WHEN n = 6 THEN 'pm_usBankAccount_dispute'
            ELSE 'pm_card_visa' END AS payment_method,
       n % 10 = 0 AS cancelled,
       n % 7 = 0 AND n % 10 <> 0 AND n % 25 <> 1 AS complained
FROM generate_series(1, 200) AS n, generate_series(1, 1 + n % 3) AS line;

CREATE VIEW sale AS
SELECT order_id, payment_method, cancelled,
       sum(quantity * price) AS total,
       CASE WHEN cancelled THEN sum(quantity * price) WHEN complained THEN 5.00 END AS refund,
       jsonb_agg(jsonb_build_object('sku', sku, 'quantity', quantity)) AS lines
FROM sold
GROUP BY order_id, payment_method, cancelled, complained;

WITH placed AS (
  INSERT INTO placed_order (order_id, total) SELECT order_id, total FROM sale
)
SELECT count(outbox_put('orders',
                        jsonb_build_object('order_id', order_id, 'customer_id', 'cus_' || order_id, 'lines', lines, 'total', total,
                                           'payment_method', payment_method),
                        '{"type": "order.placed"}', order_id, event_key => order_id || '/placed')) AS placed
FROM sale;

SELECT count(outbox_put('orders', jsonb_build_object('order_id', order_id), '{"type": "order.cancelled"}', order_id,
                        event_key => order_id || '/cancelled')) AS cancelled
FROM sale
WHERE cancelled;

SELECT count(outbox_put('orders', jsonb_build_object('order_id', order_id, 'amount', refund), '{"type": "refund.requested"}', order_id,
                        event_key => order_id || '/refund')) AS refunded
FROM sale
WHERE refund IS NOT NULL;
