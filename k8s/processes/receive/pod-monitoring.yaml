# Not deployed, unless the folder has components/monitoring, which completes it. TwinboxAbsent watches names that end with -twinbox.
apiVersion: monitoring.googleapis.com/v1
kind: PodMonitoring
metadata:
  name: receive-twinbox
  annotations:
    config.kubernetes.io/local-config: "true"
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: twinbox
      app.kubernetes.io/component: receive
