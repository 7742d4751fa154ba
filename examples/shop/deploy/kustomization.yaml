namespace: twinbox
resources:
  - ../../../k8s/environment
  - ../topics/orders
  - ../topics/orders/billing
  - ../topics/orders/warehouse
  - ../topics/stock
  - ../topics/stock/purchasing
transformers:
  - ../../../k8s/project
  - ../../../k8s/project/registry
  - ../../../k8s/project/keda
images:
  - {name: twinbox, newName: europe-docker.pkg.dev/PROJECT/twinbox/twinbox, newTag: 0.5.0}
configMapGenerator:
  - {name: environment, behavior: merge, envs: [environment.properties]}
