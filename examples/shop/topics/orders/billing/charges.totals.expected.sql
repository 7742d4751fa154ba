-- Returns what the shop wants to charge. reconcile compares it with charges.totals.postgres.sql (docs/reconcile.md).
SELECT order_id, total, 1 AS total_orders
FROM placed_order
WHERE placed_at >= :since
  AND placed_at < :until
