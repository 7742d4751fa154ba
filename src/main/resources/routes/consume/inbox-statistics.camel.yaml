- route:
    id: inbox-statistics
    description: Keeps a burst of stored messages from slowing down all others
    from:
      id: inbox-statistics-poll
      uri: scheduler
      parameters:
        name: inbox-statistics
        delay: "{{twinbox.consume.statistics-interval}}"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: inbox-statistics-analyze
            uri: sql:classpath:sql/consume/analyze.sql
