# Written by a model that knew Camel's documentation, but not Twinbox's manual. Do not adapt a case to Twinbox.

- name: Logs each received message's id and type
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - log: "Received event ${header.outbox_id} of type ${header.type}"

- name: Counts received messages by type
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: "micrometer:counter:shop.messages.received?tags.type=${header.type}"

- name: Times each attempt with a Micrometer timer
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: micrometer:timer:shop.attempt.duration?action=start
    - after: consume-attempt
      steps: |
        - to: micrometer:timer:shop.attempt.duration?action=stop

- name: Warns about and counts messages without a tenant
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
              - to: micrometer:counter:shop.messages.without.tenant

- name: Counts messages per tenant with a default for the missing ones
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - setVariable:
            name: tenantLabel
            simple: "${header.tenant} ?: 'none'"
        - to:
            uri: micrometer:counter:shop.messages.by.tenant
            parameters:
              tags.tenant: "${variable.tenantLabel}"
              tags.region: "{{shop.region}}"

- name: Records the payload size in a distribution summary
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - to: "micrometer:summary:shop.payload.bytes?value=${body.length}"

- name: Logs the throughput in groups of a hundred messages
  route: consume
  add:
    - after: consume-attempt
      steps: |
        - to: log:shop.throughput?level=INFO&groupSize=100

- name: Logs when an attempt began and ended, and on which pod
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - setProperty:
            name: attemptBegan
            expression:
              simple:
                expression: "${date:now:HH:mm:ss.SSS}"
    - after: consume-attempt
      steps: |
        - log:
            id: log-attempt-times
            description: For the latency investigation
            message: "${env.POD_NAME} ran ${exchangeId} from ${exchangeProperty.attemptBegan} to ${date:now:HH:mm:ss.SSS}"

- name: Logs about one message in ten
  route: consume
  add:
    - before: consume-attempt
      steps: |
        - filter:
            expression:
              simple:
                expression: "${random(10)} == 0"
            steps:
              - log: "Sample: ${header.type} in route ${routeId} on thread ${threadName}"

- name: Writes an audit row before the handler
  route: apply
  add:
    - before: apply-handle
      steps: |
        - to: "sql:INSERT INTO event_audit (outbox_id, note) VALUES (:#outbox_id, :#type)"

- name: Writes an audit row with a composed note after the handler
  route: apply
  add:
    - before: apply-handle
      steps: |
        - setProperty:
            name: auditId
            header: outbox_id
        - setProperty:
            name: auditNote
            simple: "${header.type} applied by ${env:POD_NAME} in {{shop.region}}"
    - after: apply-handle
      steps: |
        - to:
            uri: "sql:INSERT INTO event_audit (outbox_id, note) VALUES (:#${exchangeProperty.auditId}, :#${exchangeProperty.auditNote})"
            parameters:
              noop: true

- name: Audits only events that have a tenant and counts the others
  route: apply
  add:
    - before: apply-handle
      steps: |
        - choice:
            when:
              - simple: "${header.tenant} != null && ${header.tenant} != ''"
                steps:
                  - to: "sql:INSERT INTO event_audit VALUES (:#${header.outbox_id}, 'tenant ' || :#${header.tenant})"
            otherwise:
              steps:
                - to: micrometer:counter:shop.audit.skipped

- name: Times the handler in a named step, tagged with the region
  route: apply
  add:
    - before: apply-handle
      steps: |
        - step:
            id: start-handler-timer
            steps:
              - to:
                  uri: micrometer
                  parameters:
                    metricsType: timer
                    metricsName: shop.handler.duration
                    action: start
                    tags.region: "{{shop.region}}"
    - after: apply-handle
      steps: |
        - to:
            uri: micrometer
            parameters:
              metricsType: timer
              metricsName: shop.handler.duration
              action: stop
              tags.region: "{{shop.region}}"

- name: Logs duplicates that the inbox skipped
  route: apply
  add:
    - after: apply-once
      steps: |
        - filter:
            simple: "${exchangeProperty.CamelDuplicateMessage} == true"
            steps:
              - log: "Skipped duplicate ${header.outbox_id}"
              - to: micrometer:counter:shop.duplicates

- name: Logs the exchange id through the log component, without the body
  route: apply
  add:
    - before: apply-handle
      steps: |
        - to:
            uri: log:shop.apply
            parameters:
              level: INFO
              showBody: false
              showBodyType: false
              showExchangeId: true

- name: Logs the database transaction id of each event
  route: apply
  add:
    - before: apply-handle
      steps: |
        - to:
            uri: "sql:SELECT txid_current()?outputType=SelectOne"
            variableReceive: txid
        - log:
            loggingLevel: DEBUG
            message: "Event ${header.outbox_id} runs in transaction ${variable.txid}"

- name: Tags published events with the region
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeader:
            name: region
            constant: "{{shop.region}}"

- name: Tags published events with the pod, the time and a batch id
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeaders:
            headers:
              - name: publisher_pod
                simple: "${env.POD_NAME}"
              - name: published_at
                simple: "${date-with-timezone:now:UTC:yyyy-MM-dd'T'HH:mm:ss'Z'}"
              - name: batch_id
                simple: "${uuid}"

- name: Counts published events by the size of the batch
  route: publish
  add:
    - before: publish-send
      steps: |
        - setVariable:
            name: batchSize
            simple: "${body.size()}"
    - after: publish-send
      steps: |
        - to: "micrometer:counter:shop.events.sent?increment=${variable.batchSize}"
        - log: "Sent a batch of ${variable.batchSize} events"

- name: Warns about large batches and records every batch's size through a header
  route: publish
  add:
    - before: publish-send
      steps: |
        - filter:
            simple: "${body.size} > {{shop.large-batch:500}}"
            steps:
              - log:
                  loggingLevel: WARN
                  message: "Large batch of ${body.size} events"
        - setHeader:
            name: CamelMetricsHistogramValue
            simple:
              expression: "${body.size}"
              resultType: java.lang.Long
        - to: micrometer:summary:shop.batch.size

- name: Times the send to Pub/Sub and tags the pod from a placeholder
  route: publish
  add:
    - before: publish-send
      steps: |
        - setHeader:
            name: pod
            expression:
              constant:
                expression: "{{env:POD_NAME:unknown}}"
        - to: micrometer:timer:shop.pubsub.send?action=start
    - after: publish-send
      steps: |
        - to: micrometer:timer:shop.pubsub.send?action=stop

- name: Logs the start of a query run
  route: produce
  add:
    - before: produce-query
      steps: |
        - log:
            logName: shop.produce
            message: "Run ${variable.run[run_id]} starts in ${properties:shop.region} on ${hostname}"

- name: Times the BigQuery query
  route: produce
  add:
    - before: produce-query
      steps: |
        - to: "micrometer:timer:shop.bigquery.duration?action=start"
    - after: produce-query
      steps: |
        - to: "micrometer:timer:shop.bigquery.duration?action=stop"

- name: Counts runs that started and runs that had nothing to do
  route: produce
  add:
    - after: produce-start-run
      steps: |
        - choice:
            when:
              - expression:
                  simple:
                    expression: "${variable.run} == null"
                steps:
                  - to: micrometer:counter:shop.runs?tags.outcome=idle
            otherwise:
              steps:
                - to: micrometer:counter:shop.runs?tags.outcome=started

- name: Counts queued page parts and logs that the watermark moved
  route: produce
  add:
    - after: produce-queue-events
      steps: |
        - to: micrometer:counter:shop.page.parts
    - after: produce-advance-watermark
      steps: |
        - log: "Run ${variable.run[run_id]} moved the watermark at ${date:now:yyyy-MM-dd HH:mm:ss}"
