# The whole project: kubectl apply --force -k %DEPLOY%
namespace: twinbox
resources:
  - twinbox/k8s/namespace
  - twinbox/k8s/environment
# These replace PROJECT by the one in environment.properties.
transformers:
  - twinbox/k8s/project
  - twinbox/k8s/project/keda
  # Remove this one if the image is not in that project's Artifact Registry.
  - twinbox/k8s/project/registry
images:
  - name: twinbox
    newName: europe-docker.pkg.dev/PROJECT/twinbox/twinbox
    newTag: 0.13.0
# Enough for about 10 events per second. For more, remove this patch: each pod then requests 250m (docs/benchmarks.md#size-your-system).
patches:
  - target: {kind: Deployment, labelSelector: app.kubernetes.io/name=twinbox}
    patch: |-
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 70m}
configMapGenerator:
  - {name: environment, behavior: merge, envs: [environment.properties]}
