apiVersion: batch/v1
kind: CronJob
metadata:
  name: reconcile
  labels:
    app.kubernetes.io/name: twinbox
spec:
  schedule: "10 4 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 21600
  jobTemplate:
    spec:
      # Each run is billed. So only one that was evicted, or could not reach the database (exit code 3), gets a second attempt.
      backoffLimit: 1
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes:
              containerName: twinbox
              operator: In
              values: [1, 2, 4]
      activeDeadlineSeconds: 14400
      template:
        metadata:
          labels:
            app.kubernetes.io/name: twinbox
            app.kubernetes.io/component: reconcile
        # kustomization.yaml and pods.yaml fill it.
        spec: {}
---
# Google allows 30 characters for an account's name, and a prefix may have 21. So it is not NAME-reconcile.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: recon
  annotations:
    iam.gke.io/gcp-service-account: NAME-recon@PROJECT
