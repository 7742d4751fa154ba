CREATE TABLE stock (
  sku      text PRIMARY KEY,
  on_hand  int NOT NULL,
  reserved int NOT NULL DEFAULT 0
);

CREATE TABLE shop_order (
  order_id    text PRIMARY KEY,
  customer_id text NOT NULL,
  status      text NOT NULL
);

-- The foreign key rejects an unknown item. The UPDATE of the stock would not notice it among an order's other items.
CREATE TABLE order_line (
  order_id text NOT NULL REFERENCES shop_order,
  sku      text NOT NULL REFERENCES stock,
  quantity int NOT NULL
);
