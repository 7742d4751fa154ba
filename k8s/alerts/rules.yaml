# Alerts for all topics: kubectl apply -f k8s/alerts/rules.yaml
# docs/runbook.md has a section for each. With the Prometheus Operator, change the first two lines to monitoring.coreos.com/v1 and
# PrometheusRule.
apiVersion: monitoring.googleapis.com/v1
kind: GlobalRules
metadata:
  name: twinbox
spec:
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
            summary: 'Events of topic {{ $labels.topic }} have been waiting to be published for {{ $value | humanizeDuration }}'
        - alert: TwinboxScheduledOverdue
          expr: max by (topic) (twinbox_scheduled_overdue_seconds) > 300
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: 'Scheduled events of topic {{ $labels.topic }} are overdue by {{ $value | humanizeDuration }}'
        # Cloud Monitoring's own metrics of Pub/Sub, which PromQL in Google Cloud can read without an exporter.
        - alert: TwinboxSubscriptionDelayed
          expr: max by (subscription_id) (pubsub_googleapis_com:subscription_oldest_unacked_message_age) > 600
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: 'Messages of subscription {{ $labels.subscription_id }} have been waiting for {{ $value | humanizeDuration }}'
        - alert: TwinboxPubSubDown
          expr: min by (topic) (twinbox_pubsub_up) < 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: 'Topic or subscription of {{ $labels.topic }} cannot be used. The log and /actuator/health say why'
        - alert: TwinboxCallsFailing
          expr: |
            sum by (topic) (rate(twinbox_call_seconds_count{outcome="outage"}[5m])) > 0
            unless sum by (topic) (rate(twinbox_call_seconds_count{outcome!="outage"}[5m])) > 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: 'The service that {{ $labels.topic }} calls is away. Messages wait'
        - alert: TwinboxProduceDelayed
          expr: |
            time() - max by (topic, source) (twinbox_produce_last_success_timestamp_seconds) > 3600
              or max by (topic, source) (twinbox_produce_failing) > 0
          for: 20m
          labels:
            severity: critical
          annotations:
            summary: 'Source {{ $labels.source }} is not being read'
        # Pub/Sub drops a message after its subscription's retention, which may be as short as a day.
        - alert: TwinboxPaused
          expr: max by (part, name) (twinbox_pause_age_seconds) > 4 * 3600
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.part }} of {{ $labels.name }} has been paused for {{ $value | humanizeDuration }}'
        # The minute is for a failover, which the running pods confirm.
        - alert: TwinboxDatabaseHeld
          expr: max by (topic) (twinbox_hold_age_seconds) > 60
          labels:
            severity: critical
          annotations:
            summary: 'The database of topic {{ $labels.topic }} may have been restored, so consume and dispatch have stopped. Run restore in a maintain pod'
        - alert: TwinboxClockSetBack
          expr: max by (topic) (twinbox_clock_postponed) > 0
          labels:
            severity: critical
          annotations:
            summary: '{{ $value }} events of topic {{ $labels.topic }} wait because the clock of the database was set back'

        # Single events need a decision.
        - alert: TwinboxOutboxDead
          expr: max by (topic) (twinbox_outbox_events{state="dead"}) > 0
          labels:
            severity: warning
          annotations:
            summary: 'Pub/Sub has rejected {{ $value }} events of topic {{ $labels.topic }} for good'
        - alert: TwinboxInboxDead
          expr: max by (topic, consumer) (twinbox_inbox_dead_letters) > 0
          labels:
            severity: warning
          annotations:
            summary: 'Consumer {{ $labels.consumer }} has {{ $value }} dead letters'
        - alert: TwinboxInboxHeldBack
          expr: max by (topic, consumer) (twinbox_inbox_held_back) > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} messages of consumer {{ $labels.consumer }} wait for an earlier one of their ordering key'
        - alert: TwinboxInboxFailing
          expr: max by (topic, consumer) (twinbox_inbox_failing) > 20
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'The handler of {{ $labels.consumer }} fails for {{ $value }} messages'
        - alert: TwinboxProduceRejected
          expr: max by (topic, source) (twinbox_produce_rejected_rows) > 0
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} rows of source {{ $labels.source }} cannot be published'
        - alert: TwinboxRowsChanged
          expr: max by (topic) (twinbox_changed_open_rows) > 0
          labels:
            severity: warning
          annotations:
            summary: '{{ $value }} changed rows of topic {{ $labels.topic }} were not sent'
            description: 'changed-rows lists their keys. Send corrections under a new event_key, then run accept-changed'

        # The amounts are wrong, or nobody knows.
        - alert: TwinboxLedgerDiffers
          expr: max by (topic, consumer, pair) (twinbox_reconcile_differing_groups) > 0
          labels:
            severity: critical
          annotations:
            summary: 'The amounts of consumer {{ $labels.consumer }} differ in {{ $value }} groups of {{ $labels.pair }}'
        - alert: TwinboxReconcileFailed
          expr: max by (topic, consumer, pair) (twinbox_reconcile_failed) > 0
          labels:
            severity: warning
          annotations:
            summary: 'The scheduled reconcile of consumer {{ $labels.consumer }} has failed for {{ $labels.pair }}'
        # Two nights, and two hours for the run.
        - alert: TwinboxReconcileOverdue
          expr: max by (topic, consumer, pair) (twinbox_reconcile_unconfirmed_seconds) > 50 * 3600
          labels:
            severity: warning
          annotations:
            summary: 'No scheduled reconcile of consumer {{ $labels.consumer }} has balanced for {{ $value | humanizeDuration }}'

        # Twinbox itself.
        - alert: TwinboxAbsent
          expr: |
            count by (job, component) (max_over_time(up{job=~".+-twinbox"}[1d]))
              unless count by (job, component) (up{job=~".+-twinbox"} == 1)
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: 'No pod of {{ $labels.job }}, {{ $labels.component }}, is running'
        - alert: TwinboxMetricsMissing
          expr: min by (topic, file) (twinbox_metrics_up) < 1
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: 'No metrics from {{ $labels.file }}.sql of topic {{ $labels.topic }}. Is the database down?'
        - alert: TwinboxExchangeStuck
          expr: max by (topic, routeId) (camel_route_policy_long_task_seconds_max{routeId!=""}) > 3600
          labels:
            severity: warning
          annotations:
            summary: 'Route {{ $labels.routeId }} of topic {{ $labels.topic }} has been busy with one exchange for {{ $value | humanizeDuration }}'
        - alert: TwinboxRetentionDelayed
          expr: max by (topic) (twinbox_retention_overdue_seconds) > 86400
          labels:
            severity: warning
          annotations:
            summary: 'Payloads are kept {{ $value | humanizeDuration }} longer than configured'
        - alert: TwinboxVacuumDelayed
          expr: max by (topic, table) (twinbox_tables_dead_rows{table="pubsub_outbox_queue"}) > 200000
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Table {{ $labels.table }} has {{ $value }} dead rows, which slow down publishing'
        - alert: TwinboxDatabaseRestored
          expr: max by (system) (twinbox_server_timeline) > max by (system) (twinbox_server_timeline offset 1d)
          labels:
            severity: critical
          annotations:
            summary: 'The database was restored or failed over. Transactions that were committed last may be missing'
        - alert: TwinboxBigQueryCostHigh
          expr: max by (topic, source) (twinbox_produce_billed_bytes_today) > 5e12
          labels:
            severity: warning
          annotations:
            summary: 'BigQuery has billed {{ $value | humanize1024 }}B for source {{ $labels.source }} today'
