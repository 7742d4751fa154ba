- route:
    id: produce-schedule
    description: Runs produce at an interval; without one, the process runs it once and ends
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
