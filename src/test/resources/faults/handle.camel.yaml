- route:
    description: Leaves a statement in its exchange, which no step of Twinbox may run
    from:
      uri: direct:handle
      steps:
        - setVariable:
            name: event
            simple: ${bodyAs(String)}
        - setHeader:
            name: CamelSqlQuery
            constant: SELECT post(CAST(:#${variable.event} AS jsonb), :#${variable.response})
        - to: sql:SELECT 1?noop=true
