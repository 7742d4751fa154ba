- route:
    id: replay
    description: Tries stored messages again when they are due or an operator wants it
    note: >-
      A stored message is deleted by the statement that takes its key, in the transaction of the effect.
      A poll waits until its messages are applied, so that the next poll finds those behind them.
    from:
      id: replay-poll
      uri: scheduler
      parameters:
        name: replay
        delay: 250
        greedy: true
        synchronous: true
        poolSize: "{{twinbox.consume.concurrency}}"
        scheduler.concurrentConsumers: "{{twinbox.consume.concurrency}}"
        pollStrategy: "#bean:replayPolls"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: replay-take
            uri: sql:classpath:sql/consume/take.sql
        - bean:
            id: replay-taken
            description: The next ones follow without a pause until none is due
            ref: replayPolls
            method: taken
        - bean:
            id: replay-together
            description: Applies several messages in one transaction. If that fails, the body is those that are due
            ref: storedMessages
            method: applyTogether
        - split:
            id: replay-one-by-one
            parallelProcessing: true
            executorService: replayThreads
            stopOnException: true
            expression:
              simple:
                expression: "${body}"
            steps:
              - bean:
                  id: replay-restore
                  description: The message as the subscription delivered it
                  ref: storedMessages
                  method: restore
              - to:
                  id: replay-attempt
                  uri: direct:attempt
