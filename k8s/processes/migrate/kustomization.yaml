# Creates and upgrades Twinbox's tables. One folder of each database runs it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
patches:
  - target:
      name: dispatch|consume|maintain|produce|receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
