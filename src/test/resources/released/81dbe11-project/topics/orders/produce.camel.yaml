- route:
    id: produce
    description: Copies new rows of the topic's query from BigQuery into the outbox
    note: >-
      Rows are committed page by page, and the watermark moves after the last page. A failed run is safe to repeat: it reads the
      same rows, and event ids are computed from the rows, so no event is emitted twice.
    from:
      note: >-
        You can add steps to this copy of a built-in route (docs/edit-built-in-routes.md).
        Keep this note, which turns the copy on, and lists the original steps.
        twinbox-copy produce=61ad produce-call=2d56 produce-start-run=ff0e produce-if-started=ba42
        produce-try=5c40 produce-query=c4a4 produce-limit-events=e808 produce-pages=f557
        produce-next-page=1dca produce-unless-paused=d446 produce-queue-events=98a5
        produce-advance-watermark=2f50 produce-finally=f523 produce-finish-run=a6bc
        produce-log=a329
      id: produce-call
      uri: direct:produce
      steps:
        - to:
            id: produce-start-run
            description: Returns the time range to read and the cost limit, or no row if a backfill is complete
            uri: sql:classpath:sql/produce/start-run.sql
            parameters:
              outputType: SelectOne
            variableReceive: run
        - filter:
            id: produce-if-started
            expression:
              simple:
                expression: "${variable.run} != null"
            steps:
              - doTry:
                  id: produce-try
                  steps:
                    - to:
                        id: produce-query
                        description: Runs the query in BigQuery, after a free dry run has checked its cost and columns
                        uri: google-bigquery-sql:{{google.cloud.project}}:file:{{twinbox.topic-dir}}/query.sql
                        variableSend: run
                        variableReceive: pages
                    - bean:
                        id: produce-limit-events
                        description: Fails the run if it would emit more events than twinbox.produce.max-events allows
                        ref: eventLimit
                    - loop:
                        id: produce-pages
                        description: Loops over the pages of the result. A split step would keep reading pages after a failure
                        doWhile: true
                        expression:
                          simple:
                            expression: "${variable.pages.hasNext}"
                        steps:
                          - split:
                              id: produce-next-page
                              parallelProcessing: true
                              synchronous: true
                              expression:
                                simple:
                                  expression: "${variable.pages.nextInParts(${variable.run[may_split_pages]})}"
                              steps:
                                - bean:
                                    id: produce-unless-paused
                                    ref: producePause
                                    method: failIfPaused
                                - to:
                                    id: produce-queue-events
                                    uri: sql:classpath:sql/produce/queue-events.sql
                    - log:
                        id: produce-log-run
                        message: "Run ${variable.run[run_id]} has read all pages"
                    - to:
                        id: produce-advance-watermark
                        uri: sql:classpath:sql/produce/advance-watermark.sql
                  doFinally:
                    id: produce-finally
                    steps:
                      - to:
                          id: produce-finish-run
                          description: Records the outcome of the run, even if the run failed
                          uri: sql:classpath:sql/produce/finish-run.sql
                          parameters:
                            outputType: SelectOne
              - log:
                  id: produce-log
                  logName: io.twinbox.produce
                  message: "${body}"
