# The test has its own clock. These times are after any start date and twinbox.produce.from that you choose.
- name: A late row is stored, and a row that is read again is stored once
  runs:
    - at: 2036-01-15T10:00:00Z
      given:
        shop.orders:
          - {id: A-1, type: created, amount: 12.50, happened_on: 2036-01-15, updated_at: 2036-01-15T09:55:00Z}
    - at: 2036-01-15T10:15:00Z
      given:
        shop.orders:
          - {id: A-2, type: created, amount: 7.00, happened_on: 2036-01-15, updated_at: 2036-01-15T09:50:00Z}
  expect:
    billing_orders:
      - {id: A-1, amount: 12.50}
      - {id: A-2, amount: 7.00}
