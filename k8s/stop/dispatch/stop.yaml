apiVersion: builtin
kind: PatchTransformer
metadata:
  name: stop-dispatch
target:
  kind: Deployment
  name: dispatch
patch: |-
  - op: add
    path: /spec/replicas
    value: 0
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: pause-dispatch-scaler
target:
  kind: ScaledObject
  name: dispatch
patch: '{kind: Any, metadata: {name: any, annotations: {autoscaling.keda.sh/paused-replicas: "0"}}}'
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: suspend-produce
target:
  kind: CronJob
  name: produce
patch: |-
  - op: add
    path: /spec/suspend
    value: true
