apiVersion: builtin
kind: ReplacementTransformer
metadata:
  name: name
replacements:
  # Kustomize has put the prefix before this name.
  - source:
      kind: ConfigMap
      name: topic.properties
      options:
        delimiter: -topic.properties
    targets:
      # Keeps the pods of one folder apart from those of another.
      - select:
          kind: Deployment
        fieldPaths:
          - metadata.labels.[twinbox.io/topic]
          - spec.selector.matchLabels.[twinbox.io/topic]
          - spec.template.metadata.labels.[twinbox.io/topic]
        options: &create
          create: true
      - select:
          kind: PodMonitoring
        fieldPaths:
          - spec.selector.matchLabels.[twinbox.io/topic]
        options: *create
      - select:
          kind: Service
          name: receive
          labelSelector: app.kubernetes.io/name=twinbox
        fieldPaths:
          - metadata.labels.[twinbox.io/topic]
          - spec.selector.[twinbox.io/topic]
        options: *create
      - select:
          kind: ServiceAccount
        fieldPaths:
          - metadata.annotations.[iam.gke.io/gcp-service-account]
        options: &first-word
          delimiter: "-"
      - select:
          kind: Deployment
          name: consume
        fieldPaths:
          - spec.template.spec.containers.0.envFrom.2.secretRef.name
        options: *first-word
      - select:
          kind: Deployment
          name: receive
          labelSelector: app.kubernetes.io/name=twinbox
        fieldPaths:
          - spec.template.spec.containers.0.envFrom.2.secretRef.name
        options: *first-word
      - select:
          kind: ScaledObject
        fieldPaths:
          - spec.scaleTargetRef.name
          - spec.triggers.0.authenticationRef.name
        options: *first-word
---
# Only kustomize reads this one.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: settings
target:
  kind: ConfigMap
  name: topic.properties
patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
