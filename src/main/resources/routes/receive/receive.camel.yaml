- route:
    id: receive
    description: Puts a sender's webhook into the outbox
    note: >-
      The route gets only correctly signed requests, as a map of the statement's parameters. The sender gets status 200 after the
      statement has committed, and 503 if it fails.
    streamCache: false
    from:
      id: receive-request
      uri: platform-http:/webhooks/{{topic.name}}
      steps:
        - to:
            id: receive-put
            uri: sql:classpath:sql/receive/put.sql
            parameters:
              outputType: SelectOne
              parametersCount: 5
