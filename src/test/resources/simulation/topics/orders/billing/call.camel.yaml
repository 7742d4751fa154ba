- route:
    from:
      uri: direct:call
      steps:
        - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/charge"}
        - setHeader: {name: Authorization, simple: "${properties:provider.key}"}
        - to: "{{service.url}}/charge"
