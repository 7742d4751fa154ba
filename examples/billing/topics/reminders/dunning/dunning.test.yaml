- name: The customer is reminded of an unpaid invoice
  before:
    customer:
      - {customer_id: C-1, name: Customer 1, email: c1@example.com}
    invoice:
      - {invoice_id: I-1, customer_id: C-1, month: 2026-01, amount: 30, items: 1, issued_at: 2026-02-01T00:00:00Z}
  events:
    - payload: {invoice_id: I-1}
      request:
        body: {to: c1@example.com, subject: Reminder for invoice I-1}
      response: {id: mail-1}
  expect:
    reminder_mail:
      - {invoice_id: I-1, mail_id: mail-1}

- name: No reminder is sent for an invoice that has been paid meanwhile
  before:
    invoice:
      - {invoice_id: I-1, customer_id: C-1, month: 2026-01, amount: 30, items: 1, issued_at: 2026-02-01T00:00:00Z, paid_at: 2026-02-09T00:00:00Z}
  events:
    - payload: {invoice_id: I-1}
  request: []
  expect:
    reminder_mail: []
