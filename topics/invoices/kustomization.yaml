# The topic's files as a ConfigMap. Its name contains their hash, so pods restart when a file changes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: topic
    files:
      - topic.properties
      - query.sql
      - handle.camel.yaml
      - post-ledger.sql
      - update-balance.sql
      - recompute-balance.operation.sql
      - ledger.metric.sql
      - ledger.totals.bigquery.sql
      - ledger.totals.postgres.sql
