# The processes of a topic that keeps everything in one folder. k8s/topics/invoices shows what an overlay adds.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../workloads
  - ../environment
patches:
  # Only k8s/processes/receive deploys it.
  - target:
      name: receive
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  - target:
      kind: Job
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: SPRING_DATASOURCE_USERNAME
          value: ${topic.name}-migrate@${google.cloud.project}.iam
