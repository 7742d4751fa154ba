-- Finds the payment to refund. It has been stored by now, because the events of an order share an ordering key.
SELECT payment_id
FROM payment_outcome
WHERE order_id = :#order_id
  AND status = 'succeeded'
  AND charged_back = 0
