# Sends metrics to Google Cloud Managed Service for Prometheus, which GKE has built in. The alerts are in k8s/alerts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitoring.yaml
configurations:
  - name-references.yaml
# If the folder has processes/receive, its pods are scraped like the others.
patches:
  - target: &receive
      kind: PodMonitoring
      name: receive-twinbox
    patch: |-
      - op: remove
        path: /metadata/annotations/config.kubernetes.io~1local-config
replacements:
  - source: {kind: PodMonitoring, name: twinbox, fieldPath: spec.endpoints}
    targets:
      - {select: *receive, fieldPaths: [spec.endpoints], options: {create: true}}
  - source: {kind: PodMonitoring, name: twinbox, fieldPath: spec.targetLabels}
    targets:
      - {select: *receive, fieldPaths: [spec.targetLabels], options: {create: true}}
