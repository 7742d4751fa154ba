# The workloads of all processes. An overlay chooses among them in k8s/processes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - workloads.yaml
labels:
  - pairs:
      app.kubernetes.io/name: twinbox
    includeSelectors: true
    includeTemplates: true
