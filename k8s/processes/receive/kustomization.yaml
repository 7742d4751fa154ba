# Receives a topic's webhooks. Point your own Ingress or Gateway at the Service.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../all
  - service.yaml
  - pod-monitoring.yaml
patches:
  - target:
      name: dispatch|consume|maintain|produce|migrate
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  # TWINBOX_RECEIVE_SECRET, and TWINBOX_RECEIVE_OLD_SECRET during a rotation. k8s/names replaces NAME.
  - target:
      kind: Deployment
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/envFrom/-
        value: {secretRef: {name: NAME-receive}}
