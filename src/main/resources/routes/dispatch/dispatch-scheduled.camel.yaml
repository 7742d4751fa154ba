- route:
    id: dispatch-scheduled
    description: Moves the events of outbox_schedule into the outbox when they are due
    note: No events are moved while dispatch is paused, or while the database is on hold after a restore.
    from:
      id: dispatch-scheduled-poll
      uri: scheduler
      parameters:
        name: dispatch-scheduled
        delay: 1000
        greedy: true
        pollStrategy: "#bean:dispatchPause"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: dispatch-scheduled-move
            uri: sql:classpath:sql/dispatch/move-due.sql
            parameters:
              outputType: SelectOne
        - setProperty:
            id: dispatch-scheduled-go-on
            description: Polls again immediately if the batch was full
            name: CamelSchedulerPolledMessages
            expression:
              simple:
                expression: "${body}"
