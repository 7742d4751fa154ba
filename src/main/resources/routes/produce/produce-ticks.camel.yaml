- route:
    id: produce-ticks
    description: Starts the route "produce" on the topic's schedule, and on request. Only one process performs each run
    precondition: "'{{twinbox.produce.interval}}' == 'schedule'"
    from:
      id: produce-ticks-poll
      uri: scheduler:produce
      parameters:
        delay: 10s
        pollStrategy: "#bean:producePause"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - bean:
            id: produce-ticks-run
            description: Calls direct:produce at each scheduled time. A lease (sql/ticks/claim.sql) ensures that only one process does so
            ref: produceTicks
            method: "runIfDue(${ref:producerTemplate}, ${ref:producePause})"
