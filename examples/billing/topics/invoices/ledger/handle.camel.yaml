- route:
    description: Stores an invoice or a credit note, and books it
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: sql:file:{{twinbox.topic-dir}}/store-invoice.sql?noop=true
        - to: sql:file:{{twinbox.topic-dir}}/book.sql?noop=true
