- route:
    id: dispatch
    description: Publishes events without an ordering key
    note: The poll strategy decides when to poll the outbox next. To stop publishing, use the operation pause.
    from:
      id: dispatch-poll
      uri: scheduler
      parameters:
        name: dispatch
        initialDelay: 100
        delay: 1
        greedy: true
        poolSize: 2
        scheduler.concurrentConsumers: 2
        pollStrategy: "#bean:dispatchPollStrategy"
        exceptionHandler: "#bean:dispatchPollStrategy"
      steps:
        - transacted:
            id: dispatch-transaction
            steps:
              - to:
                  id: dispatch-settings
                  uri: sql:classpath:sql/dispatch/settings.sql
                  parameters:
                    parametersCount: 1
              - to:
                  id: dispatch-claim
                  uri: sql
                  parameters:
                    query: classpath:sql/dispatch/claim.sql
                    outputType: SelectOne
                    parametersCount: 2
              - to:
                  id: dispatch-publish
                  uri: direct:publish
