namePrefix: payments-
resources:
  - ../../../../k8s/processes/receive
  - ../../../../k8s/processes/dispatch
  - ../../../../k8s/processes/maintain
components:
  - ../../../../k8s/components/monitoring
transformers:
  - ../../../../k8s/names
configMapGenerator:
  - {name: topic.properties, envs: [topic.properties]}
  - name: topic
    files:
      - topic.properties
