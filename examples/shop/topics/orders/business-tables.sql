-- The shop's own table. It inserts a row in the transaction in which it emits order.placed.
CREATE TABLE placed_order (
  order_id  text PRIMARY KEY,
  total     numeric(12, 2) NOT NULL,
  placed_at timestamptz NOT NULL DEFAULT now()
);
