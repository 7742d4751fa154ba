- name: An event is stored
  events:
    - payload: {id: A-1, amount: "12.50"}
      attributes: {type: created}
      request: {method: POST, path: /charges}
      response: {id: ch_1}
  expect:
    billing_orders:
      - {id: A-1, amount: 12.50}

- name: An event of an unknown type is rejected
  events:
    - payload: {id: A-1}
      attributes: {type: craeted}
  error: does not know
