# What this consumer runs in Kubernetes, and the files that its pods get.
namePrefix: orders-billing-
resources:
  - ../../../deploy/twinbox/k8s/processes/consume
  - ../../../deploy/twinbox/k8s/processes/maintain
components:
  - ../../../deploy/twinbox/k8s/components/monitoring
transformers:
  - ../../../deploy/twinbox/k8s/names
configMapGenerator:
  - {name: topic.properties, envs: [topic.properties]}
  - name: topic
    files:
      - topic.properties
      - handle.camel.yaml
      - store.sql
      - call.camel.yaml
