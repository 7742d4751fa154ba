- route:
    description: Stores an invoice or a credit note, books it, and schedules a reminder
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: sql:file:{{twinbox.topic-dir}}/store-invoice.sql?noop=true
        - to: sql:file:{{twinbox.topic-dir}}/book.sql?noop=true
        - to: sql:file:{{twinbox.topic-dir}}/schedule-reminder.sql?noop=true
