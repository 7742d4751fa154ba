- route:
    id: publish
    description: Publishes claimed events and records the result
    from:
      id: publish-claimed
      uri: direct:publish
      steps:
        - bean:
            id: publish-poll-strategy
            ref: dispatchPollStrategy
            method: claimed
        - filter:
            id: publish-if-any
            expression:
              simple:
                expression: "${body[events]} != null"
            steps:
              - to:
                  id: publish-read
                  description: Reads the claimed events. Setting parametersCount saves a metadata query, and lets PostgreSQL send payloads in binary
                  uri: sql:classpath:sql/dispatch/read-events.sql
                  parameters:
                    parametersCount: 1
                    prepareStatementStrategy: "#class:io.twinbox.dispatch.BinaryResults"
                    rowMapperFactory: "#class:io.twinbox.dispatch.EventRows"
              - bean:
                  id: publish-claim-size
                  ref: claimSize
                  method: adjust
              - to:
                  id: publish-send
                  description: Publishes the events, and returns which ones Pub/Sub accepted or rejected. Fails if none was accepted or rejected
                  uri: google-pubsub
                  parameters:
                    projectId: "{{google.cloud.project}}"
                    destinationName: "{{twinbox.dispatch.topic}}"
              - to:
                  id: publish-settle
                  uri: sql:classpath:sql/dispatch/settle.sql
                  parameters:
                    parametersCount: 7
