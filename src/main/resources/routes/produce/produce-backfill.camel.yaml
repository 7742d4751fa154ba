- route:
    id: produce-backfill
    description: Runs the route produce for one part of the backfill's time range after another, until all events are in the outbox
    note: >-
      A backfill saves its own watermark after each part of its time range, so an interrupted backfill resumes from there. Repeating
      a completed backfill reads the whole time range again.
    from:
      id: produce-backfill-call
      uri: direct:produce-backfill
      steps:
        - to:
            id: produce-backfill-may-audit
            uri: sql:classpath:sql/produce/may-audit.sql
            parameters:
              outputType: SelectOne
        - filter:
            id: produce-backfill-if-permitted
            expression:
              simple:
                expression: "${body} == true"
            steps:
              - to:
                  id: produce-backfill-audit
                  uri: sql:classpath:sql/produce/audit-backfill.sql
        - to:
            id: produce-backfill-first-step
            uri: direct:produce
        - loop:
            id: produce-backfill-steps
            doWhile: true
            breakOnShutdown: true
            expression:
              simple:
                expression: "${variable.run} != null"
            steps:
              - to:
                  id: produce-backfill-next-step
                  uri: direct:produce
