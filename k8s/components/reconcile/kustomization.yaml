# Follows a folder's events and compares its totals every night (docs/deploy.md). The folder must also run maintain.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - cron-job.yaml
replacements:
  # The job starts with the pod of maintain, and so is hardened like the others.
  - source:
      kind: Deployment
      name: maintain
      fieldPath: spec.template.spec
    targets:
      - select:
          kind: CronJob
          name: reconcile
        fieldPaths:
          - spec.jobTemplate.spec.template.spec
  # Overlays of k8s/base have their name there already. In the others, k8s/names replaces NAME later.
  - source:
      kind: ServiceAccount
      name: maintain
      fieldPath: metadata.annotations.[iam.gke.io/gcp-service-account]
      options:
        delimiter: -maintain@
    targets:
      - select:
          kind: ServiceAccount
          name: recon
        fieldPaths:
          - metadata.annotations.[iam.gke.io/gcp-service-account]
        options:
          delimiter: "-"
# Unlike patches, these run after the replacements.
transformers:
  - pods.yaml
