- route:
    id: produce-ticks
    description: Runs the route produce at each time of the topic's schedule, in only one of the processes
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
            description: Calls direct:produce if a run is due, and holds a lease (sql/ticks/claim.sql) to keep other processes out
            ref: produceTicks
            method: "runIfDue(${ref:producerTemplate}, ${ref:producePause})"
