# Publishes a topic's events.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
patches:
  - target:
      name: consume|maintain|produce|migrate|receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
