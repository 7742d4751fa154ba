# Stops dispatch and produce for as long as an overlay lists this under `transformers` (docs/deploy-variants.md#stop-processes).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - stop.yaml
