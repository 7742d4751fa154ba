- route:
    id: dispatch-ordered
    description: Publishes events with an ordering key, in the order of the outbox
    note: The poll strategy decides when to poll the outbox next. To stop publishing, use the operation pause.
    from:
      id: dispatch-ordered-poll
      uri: scheduler
      parameters:
        name: dispatch-ordered
        initialDelay: 100
        delay: 1
        greedy: true
        poolSize: 2
        scheduler.concurrentConsumers: 2
        pollStrategy: "#bean:dispatchPollStrategy"
        exceptionHandler: "#bean:dispatchPollStrategy"
      steps:
        - transacted:
            id: dispatch-ordered-transaction
            steps:
              - to:
                  id: dispatch-ordered-settings
                  uri: sql:classpath:sql/dispatch/settings.sql
                  parameters:
                    parametersCount: 1
              - to:
                  id: dispatch-ordered-claim
                  uri: sql
                  parameters:
                    query: classpath:sql/dispatch/claim-ordered.sql
                    outputType: SelectOne
                    parametersCount: 7
              - setVariable:
                  id: dispatch-ordered-last-key
                  description: Remembers the last ordering key of this batch, so that the next batch starts after that key
                  name: global:lastKey
                  expression:
                    simple:
                      expression: "${body[last_key]}"
              - to:
                  id: dispatch-ordered-publish
                  uri: direct:publish
