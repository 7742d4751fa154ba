- route:
    id: produce-ticks
    description: Runs produce once for each tick of the topic's schedule, among all processes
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
            description: Calls direct:produce while it holds the lease of sql/ticks/claim.sql
            ref: produceTicks
            method: "runIfDue(${ref:producerTemplate}, ${ref:producePause})"
