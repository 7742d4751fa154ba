# Applies the events for one consumer.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
patches:
  - target:
      name: dispatch|maintain|produce|migrate|receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  # The consumer's own secrets, such as PROVIDER_KEY. k8s/names replaces NAME.
  - target:
      kind: Deployment
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/envFrom/-
        value: {secretRef: {name: NAME-consume, optional: true}}
