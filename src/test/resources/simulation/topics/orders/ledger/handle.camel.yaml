- route:
    description: Books an order, and emits its receipt
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: sql:file:{{twinbox.topic-dir}}/book.sql?noop=true
