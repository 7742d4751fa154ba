# What this topic runs in Kubernetes, and the files that its pods get.
namePrefix: orders-
resources:
  - ../../deploy/twinbox/k8s/processes/dispatch
  - ../../deploy/twinbox/k8s/processes/produce
  - ../../deploy/twinbox/k8s/processes/migrate
  - ../../deploy/twinbox/k8s/processes/maintain
components:
  - ../../deploy/twinbox/k8s/components/monitoring
  - ../../deploy/twinbox/k8s/components/reconcile
transformers:
  - ../../deploy/twinbox/k8s/names
configMapGenerator:
  - {name: topic.properties, envs: [topic.properties]}
  - name: topic
    files:
      - topic.properties
      - query.sql
      - produce.camel.yaml
      - publish.camel.yaml
