- name: An order reserves its items, and says so
  before: &stock
    stock:
      - {sku: chair, on_hand: 10}
      - {sku: lamp, on_hand: 10}
  events:
    - &placed
      attributes: {type: order.placed}
      ordering_key: O-1
      payload:
        order_id: O-1
        customer_id: cus_1
        lines: [{sku: chair, quantity: 2}, {sku: lamp, quantity: 1}]
  expect:
    stock:
      - {sku: chair, reserved: 2}
      - {sku: lamp, reserved: 1}
    pubsub_outbox:
      - {topic_name: stock, attributes: {type: stock.reserved}, payload: {sku: chair, quantity: 2}}
      - {topic_name: stock, attributes: {type: stock.reserved}, payload: {sku: lamp, quantity: 1}}

- name: A cancellation releases them, and a refund changes nothing
  before: *stock
  events:
    - *placed
    - {attributes: {type: order.cancelled}, ordering_key: O-1, payload: {order_id: O-1}}
    - {attributes: {type: refund.requested}, ordering_key: O-1, payload: {order_id: O-1, amount: "10.00"}}
  expect:
    shop_order:
      - {order_id: O-1, status: cancelled}
    stock:
      - {sku: chair, reserved: 0}
      - {sku: lamp, reserved: 0}

- name: An order with an unknown item is rejected as a whole
  before:
    stock: [{sku: chair, on_hand: 10}]
  events: [*placed]
  error: order_line_sku_fkey
  expect:
    order_line: []
    pubsub_outbox: []

- name: The cancellation of an unknown order is rejected
  events:
    - {attributes: {type: order.cancelled}, payload: {order_id: O-9}}
  error: The UPDATE changed no row

- name: A misspelled type is rejected
  events:
    - {attributes: {type: order.canceled}, payload: {order_id: O-1}}
  error: Unknown type 'order.canceled'
