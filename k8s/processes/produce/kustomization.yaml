# Runs a topic's query.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
patches:
  - target:
      name: dispatch|consume|maintain|migrate|receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
