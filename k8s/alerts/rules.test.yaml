# For promtool test rules (AlertsTest). All is well for ten minutes, and then everything goes wrong.
rule_files:
  - prometheus.rules.yaml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: twinbox_outbox_age_seconds{topic="invoices", state="due"}
        values: 0x10 3600x90
      - series: pubsub_googleapis_com:subscription_oldest_unacked_message_age{subscription_id="invoices-ledger"}
        values: 0x10 3600x90
      - series: twinbox_scheduled_overdue_seconds{topic="reminders"}
        values: 0x10 3600x90
      - series: twinbox_backlog_age_seconds{topic="invoices", consumer="ledger"}
        values: 0x10 3600x90
      - series: twinbox_parts_not_running{topic="invoices", part="consume", name="ledger"}
        values: 0x10 1x90
      - series: twinbox_pubsub_up{topic="invoices"}
        values: 1x10 0x90
      # Seconds since 1970, which is when this test starts.
      - series: twinbox_produce_last_success_timestamp_seconds{topic="invoices", source="billing"}
        values: 0x100
      - series: twinbox_webhooks_needs_repair{topic="payments"}
        values: 0x10 1x90
      - series: twinbox_outbox_events{topic="invoices", state="dead"}
        values: 0x10 1x90
      - series: twinbox_inbox_dead_letters{topic="invoices", consumer="ledger"}
        values: 0x10 1x90
      - series: twinbox_inbox_held_back{topic="invoices", consumer="ledger"}
        values: 0x10 5x90
      - series: twinbox_inbox_failing{topic="invoices", consumer="ledger"}
        values: 1x10 100x90
      - series: twinbox_call_seconds_count{topic="invoices", outcome="answered"}
        values: 0+100x10 1000x90
      - series: twinbox_call_seconds_count{topic="invoices", outcome="outage"}
        values: 0+1x100
      - series: twinbox_produce_rejected_rows{topic="invoices", source="billing"}
        values: 0x10 1x90
      - series: twinbox_changed_open_rows{topic="invoices"}
        values: 0x10 5x90
      - series: twinbox_reconcile_differing_groups{topic="invoices", consumer="ledger", pair="revenue"}
        values: 0x10 1x90
      - series: twinbox_reconcile_failed{topic="invoices", consumer="ledger", pair="tax"}
        values: 0x10 1x90
      - series: twinbox_hold_age_seconds{topic="invoices"}
        values: 0x20 60+60x80
      - series: twinbox_pause_age_seconds{topic="invoices", part="consume", name="ledger"}
        values: 12000+60x100
      - series: twinbox_clock_postponed{topic="invoices"}
        values: 0x10 3x90
      # One pod of dispatch ends, which is fine. All of consume end.
      - series: up{job="invoices-twinbox", component="dispatch", pod="a"}
        values: 1x10 0x90
      - series: up{job="invoices-twinbox", component="dispatch", pod="b"}
        values: 1x100
      - series: up{job="invoices-twinbox", component="consume", pod="c"}
        values: 1x10 stale
      - series: twinbox_metrics_up{topic="invoices", file="outbox"}
        values: 1x10 0x90
      - series: camel_route_policy_long_task_seconds_max{topic="invoices", routeId="consume"}
        values: 10x10 7200x90
      - series: twinbox_retention_overdue_seconds{topic="invoices"}
        values: 60x10 100000x90
      - series: twinbox_tables_dead_rows{topic="invoices", table="pubsub_outbox_queue"}
        values: 20000x10 300000x90
      - series: twinbox_produce_billed_bytes_today{topic="invoices", source="billing"}
        values: 0x10 6000000000000x90
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="TwinboxOutboxDelayed"}', value: 1}
          - {labels: '{alertname="TwinboxScheduledOverdue"}', value: 1}
          - {labels: '{alertname="TwinboxSubscriptionDelayed"}', value: 1}
          - {labels: '{alertname="TwinboxNotReceived"}', value: 1}
          - {labels: '{alertname="TwinboxNotRunning"}', value: 1}
          - {labels: '{alertname="TwinboxPubSubDown"}', value: 1}
          - {labels: '{alertname="TwinboxCallsFailing"}', value: 1}
          - {labels: '{alertname="TwinboxProduceDelayed"}', value: 1}
          - {labels: '{alertname="TwinboxWebhooksRefused"}', value: 1}
          - {labels: '{alertname="TwinboxPaused"}', value: 1}
          - {labels: '{alertname="TwinboxDatabaseHeld"}', value: 1}
          - {labels: '{alertname="TwinboxClockSetBack"}', value: 1}
          - {labels: '{alertname="TwinboxOutboxDead"}', value: 1}
          - {labels: '{alertname="TwinboxInboxDead"}', value: 1}
          - {labels: '{alertname="TwinboxInboxHeldBack"}', value: 1}
          - {labels: '{alertname="TwinboxInboxFailing"}', value: 1}
          - {labels: '{alertname="TwinboxProduceRejected"}', value: 1}
          - {labels: '{alertname="TwinboxRowsChanged"}', value: 1}
          - {labels: '{alertname="TwinboxLedgerDiffers"}', value: 1}
          - {labels: '{alertname="TwinboxReconcileFailed"}', value: 1}
          - {labels: '{alertname="TwinboxAbsent"}', value: 1}
          - {labels: '{alertname="TwinboxMetricsMissing"}', value: 1}
          - {labels: '{alertname="TwinboxExchangeStuck"}', value: 1}
          - {labels: '{alertname="TwinboxRetentionDelayed"}', value: 1}
          - {labels: '{alertname="TwinboxVacuumDelayed"}', value: 1}
          - {labels: '{alertname="TwinboxBigQueryCostHigh"}', value: 1}

  - interval: 1h
    input_series:
      - series: twinbox_server_timeline{system="7", pod="a"}
        values: 1x30 stale
      - series: twinbox_server_timeline{system="7", pod="b"}
        values: _x31 2x5
    promql_expr_test:
      - expr: ALERTS
        eval_time: 30h
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 32h
        exp_samples:
          - {labels: '{alertname="TwinboxDatabaseRestored", severity="warning"}', value: 1}

  # ledger misses one night, and stock misses all. mail has not opted in, and the pair old is removed.
  - interval: 1h
    input_series:
      - series: twinbox_reconcile_unconfirmed_seconds{consumer="ledger", pair="revenue"}
        values: 0+3600x49 0+3600x10
      - series: twinbox_reconcile_unconfirmed_seconds{consumer="stock", pair="items"}
        values: 0+3600x60
      - series: twinbox_reconcile_unconfirmed_seconds{consumer="ledger", pair="old"}
        values: 0+3600x30 stale
      - series: twinbox_reconcile_differing_groups{consumer="mail", pair="sent"}
        values: 0x60
    promql_expr_test:
      - expr: ALERTS
        eval_time: 49h
        exp_samples: []
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 51h
        exp_samples:
          - {labels: '{alertname="TwinboxReconcileOverdue", consumer="stock"}', value: 1}

  # Both have a schedule, and last ran long ago. daily misses its tick after three hours.
  - interval: 1m
    input_series:
      - series: twinbox_produce_last_success_timestamp_seconds{topic="invoices", source="monthly"}
        values: 0x300
      - series: twinbox_produce_overdue_seconds{topic="invoices", source="monthly"}
        values: 0x300
      - series: twinbox_produce_overdue_seconds{topic="invoices", source="daily"}
        values: 0x180 0+60x120
    promql_expr_test:
      - expr: ALERTS{alertname="TwinboxProduceDelayed"}
        eval_time: 4h
        exp_samples: []
      - expr: count by (source) (ALERTS{alertname="TwinboxProduceDelayed", alertstate="firing"})
        eval_time: 5h
        exp_samples:
          - {labels: '{source="daily"}', value: 1}

  # Two topics under serve. The messages of mail fail, and the provider of payments is unavailable while that of warehouse responds.
  - interval: 1m
    input_series:
      - series: twinbox_inbox_failing{job="shop-twinbox", folder="topics/orders/payments", topic="orders", consumer="payments"}
        values: 0x40
      - series: twinbox_inbox_failing{job="shop-twinbox", folder="topics/stock/mail", topic="stock", consumer="mail"}
        values: 30x40
      - series: twinbox_call_seconds_count{job="shop-twinbox", folder="topics/orders/payments", topic="orders", outcome="outage"}
        values: 0+1x40
      - series: twinbox_call_seconds_count{job="shop-twinbox", folder="topics/orders/warehouse", topic="orders", outcome="answered"}
        values: 0+100x40
      - series: twinbox_clock_postponed{job="shop-twinbox", folder="topics/orders", topic="orders"}
        values: 0x40
      - series: twinbox_clock_postponed{job="shop-twinbox", folder="topics/stock", topic="stock"}
        values: 2x40
      - series: twinbox_clock_postponed{job="shop-twinbox", folder="topics/stock/mail", topic="stock", consumer="mail"}
        values: 3x40
      - series: up{job="shop-twinbox"}
        values: 1x20 0x20
    promql_expr_test:
      - expr: count by (alertname, topic, consumer, folder) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TwinboxInboxFailing", topic="stock", consumer="mail"}', value: 1}
          - {labels: '{alertname="TwinboxCallsFailing", topic="orders", folder="topics/orders/payments"}', value: 1}
          - {labels: '{alertname="TwinboxClockSetBack", topic="stock"}', value: 1}
    alert_rule_test:
      - alertname: TwinboxClockSetBack
        eval_time: 20m
        exp_alerts:
          - exp_labels: {topic: stock, severity: critical}
            exp_annotations:
              summary: 5 events of topic stock are delayed, because the database clock was set back
              runbook: docs/runbook.md#twinboxclocksetback
      - alertname: TwinboxAbsent
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: shop-twinbox, severity: critical}
            exp_annotations:
              summary: All instances of shop-twinbox are down or cannot be scraped
              runbook: docs/runbook.md#twinboxabsent
