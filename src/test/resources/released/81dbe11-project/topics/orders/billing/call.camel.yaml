- from:
    uri: direct:call
    steps:
      - filter:
          simple: ${header.type} != 'created'
          steps:
            - stop: {}
      - unmarshal:
          json: {}
      - setHeaders:
          headers:
            - name: Content-Type
              constant: application/json
            - name: Idempotency-Key
              simple: ${header.Idempotency-Key}/charge
      - setBody:
          simple: '{"order": "${body[id]}", "amount": "${body[amount]}"}'
      - to: "{{provider.url}}/charges"
