# Retention, metrics and the console of a topic or a consumer.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
patches:
  - target:
      name: dispatch|consume|produce|migrate|receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
