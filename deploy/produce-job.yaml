# produce as a Cloud Run job, instead of the CronJob. docs/deploy-variants.md has the steps.
apiVersion: run.googleapis.com/v1
kind: Job
metadata:
  name: invoices-produce
  namespace: my-project
spec:
  template:
    metadata:
      annotations:
        # The VPC in which the Cloud SQL instance has its private IP.
        run.googleapis.com/network-interfaces: '[{"network": "default", "subnetwork": "default"}]'
        run.googleapis.com/vpc-access-egress: private-ranges-only
    spec:
      # Every task would run the whole query, and be billed for it.
      taskCount: 1
      template:
        spec:
          serviceAccountName: invoices-produce@my-project.iam.gserviceaccount.com
          maxRetries: 1
          timeoutSeconds: "7200"
          containers:
            - name: twinbox
              image: europe-docker.pkg.dev/my-project/twinbox/twinbox:0.13.0
              env:
                - name: TWINBOX_ROUTES
                  value: produce
                - name: TWINBOX_MIGRATIONS
                  value: wait
                - name: GOOGLE_CLOUD_PROJECT
                  value: my-project
                - name: SPRING_DATASOURCE_URL
                  value: jdbc:postgresql://10.0.0.3:5432/twinbox?sslmode=require
                - name: SPRING_DATASOURCE_USERNAME
                  value: invoices_produce
                - name: SPRING_DATASOURCE_PASSWORD
                  valueFrom:
                    secretKeyRef:
                      name: invoices-produce
                      key: latest
                # With Direct VPC egress, the first connection can take a minute or more. This keeps trying for 5 minutes.
                - name: SPRING_DATASOURCE_HIKARI_INITIALIZATION_FAIL_TIMEOUT
                  value: "300000"
                # Logs as JSON for Cloud Logging, as in Kubernetes.
                - name: SPRING_MAIN_CLOUD_PLATFORM
                  value: kubernetes
                - name: JAVA_TOOL_OPTIONS
                  value: -XX:TieredStopAtLevel=1
              resources:
                limits:
                  cpu: "1"
                  memory: 1Gi
              volumeMounts:
                - name: topic
                  mountPath: /etc/twinbox/topic
          volumes:
            - name: topic
              csi:
                driver: gcsfuse.run.googleapis.com
                readOnly: true
                volumeAttributes:
                  bucketName: my-project-twinbox-invoices
