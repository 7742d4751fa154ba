- name: An event is stored
  events:
    - payload: {id: A-1, amount: "12.50"}
      attributes: {type: created}
  expect:
    ledger_orders:
      - {id: A-1, amount: 12.50}
    event_audit:
      - {type: created}

- name: An event of an unknown type is rejected
  events:
    - payload: {id: A-1}
      attributes: {type: craeted}
  error: does not know
