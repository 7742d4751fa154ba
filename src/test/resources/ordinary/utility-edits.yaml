# Written by a model that knew Camel's documentation, but not Twinbox's manual. Do not adapt a case to Twinbox.

- name: Logs the id and type of each received event
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - log: "Received event ${header.outbox_id} of type ${header.type}"

- name: Counts received events by type
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: "micrometer:counter:shop.events.received?tags.type=${header.type}"

- name: Times each attempt
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: micrometer:timer:shop.attempt?action=start
    - after: consume-attempt
      steps: |
        - to: micrometer:timer:shop.attempt?action=stop

- name: Warns about events without a tenant
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - filter:
            simple: "${header.tenant} == null"
            steps:
              - log:
                  loggingLevel: WARN
                  logName: shop.tenants
                  message: "Event ${header.outbox_id} has no tenant"

- name: Counts events per tenant, with a default for those that have none
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - setVariable:
            name: tenantLabel
            simple: "${header.tenant} ?: 'none'"
        - to:
            uri: micrometer:counter:shop.events.by.tenant
            parameters:
              tags.tenant: "${variable.tenantLabel}"
              tags.region: "{{shop.region}}"

- name: Logs the throughput after every hundred messages
  route: consume
  add:
    - after: consume-attempt
      steps: |
        - to: log:shop.throughput?level=INFO&groupSize=100

- name: Records the size of payloads
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: "micrometer:summary:shop.payload.bytes?value=${body.length}"

- name: Logs the pod and the start and end of each attempt
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - setProperty:
            name: shopStartedAt
            simple: "${date:now:HH:mm:ss.SSS}"
    - after: consume-attempt
      steps: |
        - log:
            id: shop-attempt-done
            loggingLevel: DEBUG
            message: "Pod ${env.POD_NAME}, thread ${threadName}: exchange ${exchangeId} ran from ${exchangeProperty.shopStartedAt} to ${date:now:HH:mm:ss.SSS}"

- name: Writes an audit row before the handler
  route: apply
  add:
    - before: apply-handle
      steps: |
        - to: "sql:INSERT INTO event_audit (outbox_id, note) VALUES (:#outbox_id, 'handling')"

- name: Writes an audit row with type and pod after the handler
  route: apply
  add:
    - before: apply-handle
      steps: |
        - setVariables:
            variables:
              - name: auditId
                header: outbox_id
              - name: auditNote
                simple: "${header.type} applied on {{env:POD_NAME}}"
    - after: apply-handle
      steps: |
        - to:
            uri: "sql:INSERT INTO event_audit (outbox_id, note) VALUES (:#${variable.auditId}, :#${variable.auditNote})"
            parameters:
              noop: true

- name: Audits events that have a tenant and counts the others
  route: apply
  add:
    - before: apply-handle
      steps: |
        - choice:
            when:
              - expression:
                  simple:
                    expression: "${header.tenant} != null"
                steps:
                  - to:
                      uri: sql
                      parameters:
                        query: "INSERT INTO event_audit (outbox_id, note) VALUES (:#outbox_id, :#tenant)"
            otherwise:
              steps:
                - to: micrometer:counter:shop.events.unaudited

- name: Times the handler by region
  route: apply
  add:
    - before: apply-handle
      steps: |
        - to:
            uri: micrometer
            parameters:
              metricsType: timer
              metricsName: shop.handler
              action: start
              tags.region: "{{shop.region}}"
    - after: apply-handle
      steps: |
        - to:
            uri: micrometer
            parameters:
              metricsType: timer
              metricsName: shop.handler
              action: stop
              tags.region: "{{shop.region}}"

- name: Counts and logs duplicates
  route: apply
  add:
    - after: apply-once
      steps: |
        - filter:
            simple: "${exchangeProperty.CamelDuplicateMessage} == true"
            steps:
              - to: micrometer:counter:shop.events.duplicates
              - log: "Event ${header.outbox_id} had been applied before"

- name: Traces applied exchanges with the log component, without body or headers
  route: apply
  add:
    - after: apply-handle
      steps: |
        - to:
            uri: log:shop.applied
            parameters:
              level: INFO
              showBody: false
              showBodyType: false
              showExchangeId: true
              showRouteId: true

- name: Groups a log line, a counter and an audit row with an optional tenant in a named step
  route: apply
  add:
    - before: apply-handle
      steps: |
        - step:
            id: shop-observe
            steps:
              - log:
                  message: "Route ${routeId} applies ${headers.outbox_id} for tenant ${headers.tenant}"
              - to: micrometer:counter:shop.events.applying?increment=1
              - to: "sql:INSERT INTO event_audit (outbox_id, note) VALUES (:#${header.outbox_id}, COALESCE(CAST(:#${header.tenant} AS text), 'no tenant'))"

- name: Tags published events with the region
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeader:
            name: region
            constant: "{{shop.region}}"

- name: Tags published events with the pod and the time
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeaders:
            headers:
              - name: published_by
                simple: "${env.POD_NAME}"
              - name: published_at
                simple: "${date-with-timezone:now:UTC:yyyy-MM-dd'T'HH:mm:ssXXX}"

- name: Tags all events of a batch with one id and logs it
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeader:
            name: batch_id
            expression:
              simple:
                expression: "${uuid}"
        - log: "Publishing batch ${header.batch_id} with ${body.size()} events"

- name: Counts the events handed to Pub/Sub and times the request
  route: publish
  add:
    - before: publish-send
      steps: |
        - to: "micrometer:counter:shop.events.sent?increment=${body.size()}"
        - to: micrometer:timer:shop.publish?action=start
    - after: publish-send
      steps: |
        - to: micrometer:timer:shop.publish?action=stop

- name: Records the batch size through the metrics header and warns about large batches
  route: publish
  add:
    - before: publish-send
      steps: |
        - setProperty:
            name: shopBatchSize
            simple:
              expression: "${body.size}"
              resultType: java.lang.Integer
    - after: publish-settle
      steps: |
        - setHeader:
            name: CamelMetricsHistogramValue
            exchangeProperty: shopBatchSize
        - to: micrometer:summary:shop.batch.size
        - filter:
            simple: "${exchangeProperty.shopBatchSize} > {{shop.large-batch:500}}"
            steps:
              - log:
                  loggingLevel: WARN
                  message: "A large batch of ${exchangeProperty.shopBatchSize} events was settled"

- name: Logs the start of each query run
  route: produce
  add:
    - before: produce-query
      steps: |
        - log:
            logName: shop.produce
            message: "Run ${variable.run[run_id]} starts in {{shop.region}} on ${sysenv.POD_NAME}"

- name: Times the BigQuery query
  route: produce
  add:
    - before: produce-query
      steps: |
        - to:
            uri: micrometer:timer:shop.query
            parameters:
              action: start
    - after: produce-query
      steps: |
        - to:
            uri: micrometer:timer:shop.query
            parameters:
              action: stop

- name: Counts started runs and logs when there was nothing to start
  route: produce
  add:
    - after: produce-start-run
      steps: |
        - choice:
            when:
              - simple: "${variable.run} == null"
                steps:
                  - log: No run was started
            otherwise:
              steps:
                - to: "micrometer:counter:shop.runs.started?tags.region={{shop.region}}"

- name: Counts queued parts of pages and logs when the watermark has moved
  route: produce
  add:
    - after: produce-queue-events
      steps: |
        - to: micrometer:counter:shop.page.parts
    - after: produce-advance-watermark
      steps: |
        - log: "Run ${variable.run[run_id]} moved the watermark at ${date:now:yyyy-MM-dd HH:mm:ss}"

- name: Counts and logs failed runs
  route: produce
  add:
    - before: produce-finish-run
      steps: |
        - filter:
            expression:
              simple:
                expression: "${exchangeProperty.CamelExceptionCaught} != null"
            steps:
              - to: micrometer:counter:shop.runs.failed
              - log:
                  loggingLevel: ERROR
                  message: "Run ${variable.run[run_id]} failed in ${properties:shop.region}"
