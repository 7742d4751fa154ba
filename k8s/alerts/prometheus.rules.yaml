# Alerts for all topics, for rule_files in prometheus.yml (docs/runbook.md#alert-with-prometheus).
# Generated from rules.yaml by: mvn test -Dtest=AlertsTest -DexcludedGroups= -Dregenerate
groups:
  - name: twinbox
    rules:
      # Events do not arrive.
      - alert: TwinboxOutboxDelayed
        expr: max by (topic) (twinbox_outbox_age_seconds{state="due"}) > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Publishing of topic {{ $labels.topic }} is delayed by {{ $value | humanizeDuration }}'
          runbook: docs/runbook.md#twinboxoutboxdelayed
      - alert: TwinboxScheduledOverdue
        expr: max by (topic) (twinbox_scheduled_overdue_seconds) > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Scheduled events of topic {{ $labels.topic }} are overdue by {{ $value | humanizeDuration }}'
          runbook: docs/runbook.md#twinboxscheduledoverdue
      # Cloud Monitoring's own metrics of Pub/Sub, which PromQL in Google Cloud can read without an exporter.
      - alert: TwinboxSubscriptionDelayed
        expr: max by (subscription_id) (pubsub_googleapis_com:subscription_oldest_unacked_message_age) > 600
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The oldest unacknowledged message in subscription {{ $labels.subscription_id }} is {{ $value | humanizeDuration }} old'
          runbook: docs/runbook.md#twinboxsubscriptiondelayed
      - alert: TwinboxNotReceived
        expr: max by (topic, consumer) (twinbox_backlog_age_seconds) > 1800
        labels:
          severity: critical
        annotations:
          summary: 'Consumer {{ $labels.consumer }} has not received an event that was published {{ $value | humanizeDuration }} ago'
          runbook: docs/runbook.md#twinboxnotreceived
      - alert: TwinboxNotRunning
        expr: max by (part, name) (twinbox_parts_not_running) > 0
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.name }} ({{ $labels.part }}) is not running, or one of its routes was stopped'
          runbook: docs/runbook.md#twinboxnotrunning
      - alert: TwinboxPubSubDown
        expr: min by (topic) (twinbox_pubsub_up) < 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Twinbox cannot publish or receive the events of topic {{ $labels.topic }} through Pub/Sub'
          runbook: docs/runbook.md#twinboxpubsubdown
      # Consumers differ in their folder under serve, and in their job in Kubernetes. One that works must not hide another's outage.
      - alert: TwinboxCallsFailing
        expr: |
          sum by (topic, job, folder) (rate(twinbox_call_seconds_count{outcome="outage"}[5m])) > 0
          unless sum by (topic, job, folder) (rate(twinbox_call_seconds_count{outcome!="outage"}[5m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A consumer of topic {{ $labels.topic }} cannot make its calls, because the external service is unavailable'
          runbook: docs/runbook.md#twinboxcallsfailing
      - alert: TwinboxProduceDelayed
        expr: |
          time() - max by (topic, source) (twinbox_produce_last_success_timestamp_seconds) > 3600
              unless max by (topic, source) (twinbox_produce_overdue_seconds)
            or max by (topic, source) (twinbox_produce_overdue_seconds) > 3600
            or max by (topic, source) (twinbox_produce_failing) > 0
        for: 20m
        labels:
          severity: critical
        annotations:
          summary: 'The BigQuery query of source {{ $labels.source }} is failing, or its run is overdue'
          runbook: docs/runbook.md#twinboxproducedelayed
      # A sender retries only for a limited time.
      - alert: TwinboxWebhooksRefused
        expr: max by (topic) (twinbox_webhooks_needs_repair) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Topic {{ $labels.topic }} has refused a signed webhook, or all webhooks for an hour'
          runbook: docs/runbook.md#twinboxwebhooksrefused
      # Pub/Sub drops a message after its subscription's retention, which may be as short as a day.
      - alert: TwinboxPaused
        expr: max by (part, name) (twinbox_pause_age_seconds) > 4 * 3600
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.name }} ({{ $labels.part }}) has been paused for {{ $value | humanizeDuration }}'
          runbook: docs/runbook.md#twinboxpaused
      # After a failover, the running pods get a minute to confirm that nothing was lost, which ends the hold.
      - alert: TwinboxDatabaseHeld
        expr: max by (topic) (twinbox_hold_age_seconds) > 60
        labels:
          severity: critical
        annotations:
          summary: 'The database of topic {{ $labels.topic }} is on hold, because it may have been restored. No events are being published or applied'
          runbook: docs/runbook.md#twinboxdatabaseheld
      - alert: TwinboxClockSetBack
        expr: sum by (topic) (max by (topic, consumer) (twinbox_clock_postponed)) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} events of topic {{ $labels.topic }} are delayed, because the database clock was set back'
          runbook: docs/runbook.md#twinboxclocksetback

      # Single events need a decision.
      - alert: TwinboxOutboxDead
        expr: max by (topic) (twinbox_outbox_events{state="dead"}) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Twinbox has stopped retrying {{ $value }} events of topic {{ $labels.topic }}, because Pub/Sub kept rejecting them'
          runbook: docs/runbook.md#twinboxoutboxdead
      - alert: TwinboxInboxDead
        expr: max by (topic, consumer) (twinbox_inbox_dead_letters) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Consumer {{ $labels.consumer }} has {{ $value }} dead letters'
          runbook: docs/runbook.md#twinboxinboxdead
      - alert: TwinboxInboxHeldBack
        expr: max by (topic, consumer) (twinbox_inbox_held_back) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} messages of consumer {{ $labels.consumer }} are held back by an earlier message with the same ordering key'
          runbook: docs/runbook.md#twinboxinboxheldback
      - alert: TwinboxInboxFailing
        expr: max by (topic, consumer) (twinbox_inbox_failing) > 20
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Consumer {{ $labels.consumer }} has failed to apply {{ $value }} messages, and is retrying them'
          runbook: docs/runbook.md#twinboxinboxfailing
      - alert: TwinboxProduceRejected
        expr: max by (topic, source) (twinbox_produce_rejected_rows) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} BigQuery rows of source {{ $labels.source }} are invalid, and cannot become events'
          runbook: docs/runbook.md#twinboxproducerejected
      - alert: TwinboxRowsChanged
        expr: max by (topic) (twinbox_changed_open_rows) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} rows of topic {{ $labels.topic }} changed after their events were emitted. The changes were not published'
          runbook: docs/runbook.md#twinboxrowschanged
          description: 'Run changed-rows to list the event keys. An event with a new event key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then run accept-changed'

      # The amounts are wrong, or nobody knows.
      - alert: TwinboxLedgerDiffers
        expr: max by (topic, consumer, pair) (twinbox_reconcile_differing_groups) > 0
        labels:
          severity: critical
        annotations:
          summary: 'The amounts of consumer {{ $labels.consumer }} differ from the source in {{ $value }} groups (totals: {{ $labels.pair }})'
          runbook: docs/runbook.md#twinboxledgerdiffers
      - alert: TwinboxReconcileFailed
        expr: max by (topic, consumer, pair) (twinbox_reconcile_failed) > 0
        labels:
          severity: warning
        annotations:
          summary: 'The nightly reconcile of consumer {{ $labels.consumer }} has failed, or found events to repair (totals: {{ $labels.pair }})'
          runbook: docs/runbook.md#twinboxreconcilefailed
      # Two nights, and two hours for the run.
      - alert: TwinboxReconcileOverdue
        expr: max by (topic, consumer, pair) (twinbox_reconcile_unconfirmed_seconds) > 50 * 3600
        labels:
          severity: warning
        annotations:
          summary: 'The nightly reconcile has not confirmed the amounts of consumer {{ $labels.consumer }} for {{ $value | humanizeDuration }} (totals: {{ $labels.pair }})'
          runbook: docs/runbook.md#twinboxreconcileoverdue

      # Twinbox itself.
      - alert: TwinboxAbsent
        expr: |
          count by (job, component) (max_over_time(up{job=~".+-twinbox"}[1d]))
            unless count by (job, component) (up{job=~".+-twinbox"} == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'All {{ with $labels.component }}{{ . }} {{ end }}instances of {{ $labels.job }} are down or cannot be scraped'
          runbook: docs/runbook.md#twinboxabsent
      - alert: TwinboxMetricsMissing
        expr: min by (topic, file) (twinbox_metrics_up) < 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The metrics query "{{ $labels.file }}" of topic {{ $labels.topic }} is failing. The database may be unavailable'
          runbook: docs/runbook.md#twinboxmetricsmissing
      - alert: TwinboxExchangeStuck
        expr: max by (topic, routeId) (camel_route_policy_long_task_seconds_max{routeId!=""}) > 3600
        labels:
          severity: warning
        annotations:
          summary: 'Route {{ $labels.routeId }} of topic {{ $labels.topic }} has been stuck on the same piece of work for {{ $value | humanizeDuration }}'
          runbook: docs/runbook.md#twinboxexchangestuck
      - alert: TwinboxRetentionDelayed
        expr: max by (topic) (twinbox_retention_overdue_seconds) > 86400
        labels:
          severity: warning
        annotations:
          summary: 'Payloads of {{ $labels.topic }} should have been deleted {{ $value | humanizeDuration }} ago'
          runbook: docs/runbook.md#twinboxretentiondelayed
      - alert: TwinboxVacuumDelayed
        expr: max by (topic, table) (twinbox_tables_dead_rows{table="pubsub_outbox_queue"}) > 200000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'PostgreSQL has not vacuumed {{ $value }} obsolete rows in table {{ $labels.table }}, which slows down publishing'
          runbook: docs/runbook.md#twinboxvacuumdelayed
      # Only a warning: a harmless failover also changes the timeline, and TwinboxDatabaseHeld fires if commits may be lost.
      # With twinbox.restore.hold=false, no hold begins. If you use that setting in production, have Alertmanager page you for this alert.
      - alert: TwinboxDatabaseRestored
        expr: max by (system) (twinbox_server_timeline) > max by (system) (twinbox_server_timeline offset 1d)
        labels:
          severity: warning
        annotations:
          summary: 'The database has failed over or was restored. Check that no recent commits were lost'
          runbook: docs/runbook.md#twinboxdatabaserestored
      - alert: TwinboxBigQueryCostHigh
        expr: max by (topic, source) (twinbox_produce_billed_bytes_today) > 5e12
        labels:
          severity: warning
        annotations:
          summary: 'BigQuery has billed {{ $value | humanize1024 }}B for source {{ $labels.source }} today'
          runbook: docs/runbook.md#twinboxbigquerycosthigh
