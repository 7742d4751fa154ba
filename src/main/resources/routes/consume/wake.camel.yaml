- route:
    id: wake
    description: Schedules stored messages that are still held back although no earlier message is left, for example after a restore
    from:
      id: wake-poll
      uri: scheduler
      parameters:
        name: wake
        delay: 5m
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: wake-first
            uri: sql:classpath:sql/consume/wake.sql
