namespace: twinbox
resources:
  - ../../../k8s/namespace
  - ../../../k8s/environment
  - ../topics/orders
  - ../topics/orders/billing
  - ../topics/orders/warehouse
  - ../topics/payments
  - ../topics/payments/ledger
  - ../topics/stock
  - ../topics/stock/purchasing
transformers:
  - ../../../k8s/project
  - ../../../k8s/project/registry
  - ../../../k8s/project/keda
images:
  - {name: twinbox, newName: europe-docker.pkg.dev/PROJECT/twinbox/twinbox, newTag: 0.13.0}
# Enough for about 10 events per second. For more, remove this patch: each pod then requests 250m (docs/benchmarks.md#size-your-system).
patches:
  - target: {kind: Deployment, labelSelector: app.kubernetes.io/name=twinbox}
    patch: |-
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 70m}
configMapGenerator:
  - {name: environment, behavior: merge, envs: [environment.properties]}
