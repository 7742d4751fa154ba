-- Stores the payment of an order, also if it was declined or is still processing.
INSERT INTO payment (order_id, total, payment_id, status)
SELECT :#order_id, CAST(:#total AS numeric),
       coalesce(response ->> 'id', response #>> '{error,payment_intent,id}'),
       coalesce(response ->> 'status', 'declined')
FROM CAST(:#${variable.response} AS jsonb) AS response
