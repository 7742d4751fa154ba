namePrefix: orders-billing-
resources:
  - ../../../../../k8s/processes/consume
  - ../../../../../k8s/processes/maintain
components:
  - ../../../../../k8s/components/monitoring
  - ../../../../../k8s/components/reconcile
transformers:
  - ../../../../../k8s/names
configMapGenerator:
  - {name: topic.properties, envs: [topic.properties]}
  - name: topic
    files:
      - topic.properties
      - handle.camel.yaml
      - call.camel.yaml
      - find-payment.sql
      - store-payment.sql
      - store-refund.sql
      - charges.totals.expected.sql
      - charges.totals.postgres.sql
