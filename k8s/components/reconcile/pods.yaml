# How the job's pod differs from that of maintain.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: reconcile
patch: |-
  apiVersion: batch/v1
  kind: CronJob
  metadata:
    name: reconcile
  spec:
    jobTemplate:
      spec:
        template:
          spec:
            serviceAccountName: recon
            restartPolicy: Never
            containers:
              - name: twinbox
                args: [reconcile, --scheduled, /etc/twinbox/topic]
                env:
                  # environment.properties makes the name of the database user from one of these two. A command runs no routes.
                  - name: SERVICE_ACCOUNT
                    valueFrom:
                      fieldRef:
                        fieldPath: spec.serviceAccountName
                  - name: TWINBOX_ROUTES
                    value: recon
                  - name: JAVA_TOOL_OPTIONS
                    value: -Xmx256m
                # Without the console's password, which allows repairs.
                envFrom:
                  - configMapRef:
                      name: environment
                resources:
                  requests:
                    memory: 512Mi
                  limits:
                    memory: 512Mi
                ports: null
                startupProbe: null
                readinessProbe: null
                livenessProbe: null
---
# The alert then also fires if the job has never recorded a result.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: expect-results
target:
  kind: Deployment
  name: maintain
patch: |-
  - op: add
    path: /spec/template/spec/containers/0/env/-
    value: {name: TWINBOX_RECONCILE_SCHEDULED, value: "true"}
