- name: One debit succeeds later, one fails, and one is still processing
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: processing}
      - {order_id: O-2, total: 10, payment_id: pi_2, status: processing}
      - {order_id: O-3, total: 10, payment_id: pi_3, status: processing}
  events:
    - attributes: {type: payment_intent.succeeded}
      payload: {id: evt_1, data: {object: {id: pi_1, amount: 1000, currency: eur}}}
    - attributes: {type: payment_intent.payment_failed}
      payload: {id: evt_2, data: {object: {id: pi_2, amount: 1000, currency: eur}}}
  expect:
    payment_outcome:
      - {order_id: O-1, status: succeeded, charged_back: 0}
      - {order_id: O-2, status: failed, charged_back: 0}
      - {order_id: O-3, status: processing, charged_back: 0}

- name: A success outlasts the failure of an earlier attempt, and a declined card stays declined
  before:
    payment:
      - {order_id: O-1, total: 10, payment_id: pi_1, status: processing}
      - {order_id: O-2, total: 10, payment_id: pi_2, status: declined}
  events:
    - attributes: {type: payment_intent.succeeded}
      payload: {id: evt_2, data: {object: {id: pi_1, amount: 1000, currency: eur}}}
    - attributes: {type: payment_intent.payment_failed}
      payload: {id: evt_1, data: {object: {id: pi_1, amount: 1000, currency: eur}}}
    - attributes: {type: payment_intent.payment_failed}
      payload: {id: evt_3, data: {object: {id: pi_2, amount: 1000, currency: eur}}}
  expect:
    payment_outcome:
      - {order_id: O-1, status: succeeded}
      - {order_id: O-2, status: declined}

- name: A chargeback counts once, even if two events report it, and a dispute that was won does not count
  before:
    payment:
      - {order_id: O-1, total: 100, payment_id: pi_1, status: succeeded}
  events:
    - attributes: {type: charge.dispute.funds_withdrawn}
      payload: {id: evt_1, data: {object: {id: du_1, payment_intent: pi_1, amount: 1950, currency: eur}}}
    - attributes: {type: charge.dispute.funds_withdrawn}
      payload: {id: evt_2, data: {object: {id: du_1, payment_intent: pi_1, amount: 1950, currency: eur}}}
    - attributes: {type: charge.dispute.funds_withdrawn}
      payload: {id: evt_3, data: {object: {id: du_2, payment_intent: pi_1, amount: 500, currency: eur}}}
    - attributes: {type: charge.dispute.funds_reinstated}
      payload: {id: evt_4, data: {object: {id: du_2, payment_intent: pi_1, amount: 500, currency: eur}}}
  expect:
    payment_outcome:
      - {order_id: O-1, status: succeeded, charged_back: 19.50}

- name: A payment that billing has not stored is kept, but counts for no order
  events:
    - attributes: {type: payment_intent.succeeded}
      payload: {id: evt_1, data: {object: {id: pi_9, amount: 700, currency: jpy}}}
    - attributes: {type: charge.dispute.funds_withdrawn}
      payload: {id: evt_2, data: {object: {id: du_9, payment_intent: null, amount: 900, currency: usd}}}
  expect:
    ledger:
      - {object_id: pi_9, payment_id: pi_9, minor_units: 700, currency: jpy}
      - {object_id: du_9, payment_id: null, minor_units: 900, currency: usd}
    payment_outcome: []

- name: Other types are ignored
  events:
    - attributes: {type: charge.dispute.created}
      payload: {id: evt_1, data: {object: {id: du_1, payment_intent: pi_1, amount: 1000, currency: eur}}}
    - attributes: {type: balance.available}
      payload: {id: evt_2, data: {object: {object: balance}}}
  expect:
    ledger: []

- name: An event without a type is rejected
  events:
    - payload: {id: evt_1, data: {object: {id: pi_1, amount: 1000, currency: eur}}}
  error: Validation failed
