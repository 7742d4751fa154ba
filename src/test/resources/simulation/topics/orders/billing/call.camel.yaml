- route:
    from:
      uri: direct:call
      steps:
        - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/charge"}
        - to: "{{provider.url}}/charge"
