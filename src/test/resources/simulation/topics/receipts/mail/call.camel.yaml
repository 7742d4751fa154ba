- route:
    from:
      uri: direct:call
      steps:
        - setVariable: {name: receipt, simple: "${body}"}
        - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/customer"}
        - to: "{{service.url}}/mail_to_customer"
        - setBody: {variable: receipt}
        - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/seller"}
        - to: "{{service.url}}/mail_to_seller"
