- route:
    id: produce-backfill
    description: Runs produce step by step until the whole range is in the outbox
    note: >-
      Each finished step moves the backfill's own watermark, so a backfill that was interrupted continues after it. One that is
      complete starts from the beginning.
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
