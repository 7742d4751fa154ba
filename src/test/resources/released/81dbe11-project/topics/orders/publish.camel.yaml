- route:
    id: publish
    description: Publishes claimed events and records the result
    from:
      note: >-
        You can add steps to this copy of a built-in route (docs/edit-built-in-routes.md).
        Keep this note, which turns the copy on, and lists the original steps.
        twinbox-copy publish=098c publish-claimed=1f50 publish-poll-strategy=f30b
        publish-if-any=a3ce publish-read=4788 publish-claim-size=ee5d publish-send=00f4
        publish-settle=1e6c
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
              - setHeader:
                  id: publish-region
                  name: region
                  expression:
                    constant:
                      expression: europe-west1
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
