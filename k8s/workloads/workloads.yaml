# The processes of a topic. They share one pod specification (&pod) and differ in the route sets they run.
apiVersion: v1
kind: List
items:
  # Publishes the outbox. Any number of pods: each skips the events that another one has claimed.
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: dispatch
    spec:
      replicas: 2
      selector:
        matchLabels:
          app.kubernetes.io/component: dispatch
      template:
        metadata:
          labels:
            app.kubernetes.io/component: dispatch
        spec: &pod
          # Each process has an account of its own in Google Cloud and in the database.
          serviceAccountName: dispatch
          automountServiceAccountToken: false
          enableServiceLinks: false
          # Longer than Camel (25 s) and Spring (30 s) may take to stop.
          terminationGracePeriodSeconds: 60
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
          # A sidecar that starts before Twinbox and ends after it. It logs in to PostgreSQL as the pod's service account.
          initContainers:
            - name: cloud-sql-proxy
              image: gcr.io/cloud-sql-connectors/cloud-sql-proxy:2.28.1
              restartPolicy: Always
              args:
                - --private-ip
                - --auto-iam-authn
                - --structured-logs
                - --health-check
                - --http-address=0.0.0.0
                - $(CLOUD_SQL_INSTANCE)
              envFrom:
                - configMapRef:
                    name: environment
              startupProbe:
                httpGet:
                  path: /startup
                  port: 9090
                periodSeconds: 1
                failureThreshold: 60
              resources:
                requests:
                  cpu: 50m
                  memory: 64Mi
                limits:
                  memory: 128Mi
              securityContext: &locked-down
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop:
                    - ALL
          containers:
            - &twinbox
              name: twinbox
              image: twinbox
              env:
                - name: TWINBOX_ROUTES
                  value: dispatch
                # Half the processor time: the JVM's optimizing compiler costs more here than it saves, at least until a pod has published a
                # million events.
                - name: JAVA_TOOL_OPTIONS
                  value: -XX:TieredStopAtLevel=1
              envFrom:
                - configMapRef:
                    name: environment
                # SPRING_SECURITY_USER_PASSWORD, the login for metrics and Hawtio, and the secret of an OpenID Connect client.
                - secretRef:
                    name: twinbox-login
                    optional: true
              ports:
                - name: http
                  containerPort: 8080
              # Also covers the wait for migrations (TWINBOX_MIGRATIONS_WAIT, 5 minutes), on a full node that grants only 70m of a processor.
              startupProbe: &alive
                httpGet:
                  path: /actuator/health/liveness
                  port: http
                periodSeconds: 5
                timeoutSeconds: 5
                failureThreshold: 180
              readinessProbe:
                httpGet:
                  path: /actuator/health/readiness
                  port: http
                timeoutSeconds: 3
              livenessProbe:
                <<: *alive
                periodSeconds: 10
                timeoutSeconds: 5
                failureThreshold: 6
              resources:
                requests:
                  cpu: 250m
                  memory: 640Mi
                limits:
                  memory: 640Mi
              securityContext: *locked-down
              volumeMounts:
                - name: topic
                  mountPath: /etc/twinbox/topic
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: topic
              configMap:
                name: topic
            - name: tmp
              emptyDir:
                sizeLimit: 64Mi

  # Applies messages. Any number of pods.
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: consume
    spec:
      replicas: 2
      selector:
        matchLabels:
          app.kubernetes.io/component: consume
      template:
        metadata:
          labels:
            app.kubernetes.io/component: consume
        spec:
          <<: *pod
          serviceAccountName: consume
          containers:
            - <<: *twinbox
              env:
                - name: TWINBOX_ROUTES
                  value: consume
                # Messages of up to 10 MB need memory outside the heap, too. This keeps the heap at its size for 640 MiB.
                - name: JAVA_TOOL_OPTIONS
                  value: -Xmx384m
              resources:
                requests:
                  cpu: 250m
                  memory: 640Mi
                limits:
                  memory: 768Mi

  # Retention, metrics, and repairs in Hawtio. One pod is enough.
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: maintain
    spec:
      selector:
        matchLabels:
          app.kubernetes.io/component: maintain
      template:
        metadata:
          labels:
            app.kubernetes.io/component: maintain
        spec:
          <<: *pod
          serviceAccountName: maintain
          containers:
            - <<: *twinbox
              env:
                - name: TWINBOX_ROUTES
                  value: maintain
                # Commands run in this container, too. `reconcile` takes up to 550 MB, as Twinbox itself does, and Kubernetes ends both
                # if they need more than the limit together.
                - name: JAVA_TOOL_OPTIONS
                  value: -Xmx384m -XX:TieredStopAtLevel=1
              resources:
                requests:
                  cpu: 250m
                  memory: 640Mi
                limits:
                  memory: 1280Mi

  # Puts a sender's webhooks into the outbox. Any number of pods.
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: receive
    spec:
      replicas: 2
      strategy:
        rollingUpdate:
          maxUnavailable: 0
      selector:
        matchLabels:
          app.kubernetes.io/component: receive
      template:
        metadata:
          labels:
            app.kubernetes.io/component: receive
        spec:
          <<: *pod
          serviceAccountName: receive
          # Includes preStop.
          terminationGracePeriodSeconds: 120
          containers:
            - <<: *twinbox
              env:
                - name: TWINBOX_ROUTES
                  value: receive
                - name: JAVA_TOOL_OPTIONS
                  value: -XX:TieredStopAtLevel=1
              ports:
                - name: http
                  containerPort: 8080
                - name: webhooks
                  containerPort: 8081
              # A load balancer keeps sending requests to a stopping pod for a while. The action `sleep` would need Kubernetes 1.30.
              lifecycle:
                preStop:
                  exec:
                    command: [sleep, "60"]

  # Runs the topic's query. Two runs at the same time would do no harm, but both would be billed.
  - apiVersion: batch/v1
    kind: CronJob
    metadata:
      name: produce
    spec:
      schedule: "*/15 * * * *"
      concurrencyPolicy: Forbid
      startingDeadlineSeconds: 300
      jobTemplate:
        spec:
          backoffLimit: 1
          activeDeadlineSeconds: 7200
          template:
            metadata:
              labels:
                app.kubernetes.io/component: produce
            spec:
              <<: *pod
              serviceAccountName: produce
              restartPolicy: Never
              containers:
                - <<: *twinbox
                  env:
                    - name: TWINBOX_ROUTES
                      value: produce
                    - name: JAVA_TOOL_OPTIONS
                      value: -XX:TieredStopAtLevel=1
                  # A job ends by itself.
                  startupProbe: null
                  readinessProbe: null
                  livenessProbe: null

  # Creates and upgrades the tables. Kubernetes cannot change a job, so Flux and Argo CD replace it, as `kubectl apply --force` does.
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate
      annotations:
        kustomize.toolkit.fluxcd.io/force: enabled
        # Not PreSync: the job needs the topic's ConfigMaps.
        argocd.argoproj.io/hook: Sync
        argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    spec:
      # The pauses between the tries add up to 16 minutes. New permissions in Google Cloud can take 7 minutes or longer to arrive.
      backoffLimit: 7
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels:
            app.kubernetes.io/component: migrate
        spec:
          <<: *pod
          serviceAccountName: migrate
          restartPolicy: Never
          containers:
            - <<: *twinbox
              env:
                - name: TWINBOX_MIGRATIONS
                  value: only
                - name: JAVA_TOOL_OPTIONS
                  value: -XX:TieredStopAtLevel=1
              startupProbe: null
              readinessProbe: null
              livenessProbe: null
