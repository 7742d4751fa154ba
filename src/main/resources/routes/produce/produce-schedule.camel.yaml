- route:
    id: produce-schedule
    description: Runs the route produce every twinbox.produce.interval. If no interval is set, the process runs produce once and exits
    precondition: "'{{twinbox.produce.interval}}' != '' && '{{twinbox.produce.interval}}' != 'schedule'"
    from:
      id: produce-schedule-poll
      uri: scheduler:produce
      parameters:
        delay: "{{twinbox.produce.interval}}"
        pollStrategy: "#bean:producePause"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: produce-schedule-run
            uri: direct:produce
