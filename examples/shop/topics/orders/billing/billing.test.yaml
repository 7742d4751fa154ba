- name: An order is charged, and a refund names its payment
  events:
    - attributes: {type: order.placed}
      ordering_key: O-1
      payload: {order_id: O-1, customer_id: cus_1, payment_method: pm_1, total: "119.50"}
      request:
        path: /v1/payment_intents
        form: {amount: 11950, customer: cus_1, metadata: {order_id: O-1}}
      response: {id: pi_1, status: succeeded}
    - attributes: {type: refund.requested}
      ordering_key: O-1
      payload: {order_id: O-1, amount: "19.50"}
      request:
        path: /v1/refunds
        form: {payment_intent: pi_1, amount: 1950, metadata: {order_id: O-1}}
      response: {id: re_1, status: succeeded}
  expect:
    payment:
      - {order_id: O-1, total: 119.50, payment_id: pi_1, status: succeeded}
    refund:
      - {order_id: O-1, amount: 19.50, refund_id: re_1, status: succeeded}

- name: A refund that has failed or is pending does not count as made
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: succeeded}
  events:
    - attributes: {type: refund.requested}
      payload: {order_id: O-1, amount: "10.00"}
      response: {id: re_1, status: failed}
    - attributes: {type: refund.requested}
      payload: {order_id: O-1, amount: "4.00"}
      response: {id: re_2, status: pending}
  expect:
    refund:
      - {refund_id: re_1, status: failed}
      - {refund_id: re_2, status: pending}

- name: A payment that is processing does not count as paid
  events:
    - attributes: {type: order.placed}
      payload: {order_id: O-1, customer_id: cus_1, payment_method: pm_1, total: "10.00"}
      response: {id: pi_1, status: processing}
  expect:
    payment:
      - {order_id: O-1, payment_id: pi_1, status: processing}

- name: A payment that is processing is not refunded
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: processing}
  events:
    - {attributes: {type: refund.requested}, payload: {order_id: O-1, amount: "10.00"}}
  request: []
  error: Validation failed

- name: A debit whose webhook came before its response was stored is paid, and can be refunded
  before:
    ledger:
      - {object_id: pi_1, type: payment_intent.succeeded, payment_id: pi_1, minor_units: 1000, currency: eur}
  events:
    - attributes: {type: order.placed}
      ordering_key: O-1
      payload: {order_id: O-1, customer_id: cus_1, payment_method: pm_1, total: "10.00"}
      response: {id: pi_1, status: processing}
    - attributes: {type: refund.requested}
      ordering_key: O-1
      payload: {order_id: O-1, amount: "10.00"}
      response: {id: re_1, status: succeeded}
  expect:
    payment_outcome:
      - {order_id: O-1, status: succeeded}
    refund:
      - {order_id: O-1, amount: 10}

- name: A payment with a chargeback is not refunded
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: succeeded}
    ledger:
      - {object_id: du_1, type: charge.dispute.funds_withdrawn, payment_id: pi_1, minor_units: 1000, currency: eur}
  events:
    - {attributes: {type: refund.requested}, payload: {order_id: O-1, amount: "10.00"}}
  request: []
  error: Validation failed

- name: A cancellation makes no request
  events:
    - {attributes: {type: order.cancelled}, payload: {order_id: O-1}}
  request: []
  expect:
    refund: []

- name: A declined payment is not refunded
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: declined}
  events:
    - {attributes: {type: refund.requested}, payload: {order_id: O-1, amount: "10.00"}}
  request: []
  error: Validation failed

- name: A misspelled type is rejected
  events:
    - {attributes: {type: refund.requsted}, payload: {order_id: O-1, amount: "10.00"}}
  request: []
  error: Unknown type
