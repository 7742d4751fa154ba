CREATE TABLE refund (
  order_id  text NOT NULL REFERENCES payment,
  amount    numeric(12, 2) NOT NULL,
  refund_id text NOT NULL,
  status    text NOT NULL
);
