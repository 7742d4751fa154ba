namePrefix: payments-ledger-
resources:
  - ../../../../../k8s/processes/consume
  - ../../../../../k8s/processes/maintain
components:
  - ../../../../../k8s/components/monitoring
transformers:
  - ../../../../../k8s/names
configMapGenerator:
  - {name: topic.properties, envs: [topic.properties]}
  - name: topic
    files:
      - topic.properties
      - handle.camel.yaml
      - book-payment.sql
      - book-chargeback.sql
