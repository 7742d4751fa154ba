apiVersion: builtin
kind: PatchTransformer
metadata:
  name: stop-consume
target:
  kind: Deployment
  name: consume
patch: |-
  - op: add
    path: /spec/replicas
    value: 0
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: pause-consume-scaler
target:
  kind: ScaledObject
  name: consume
patch: '{kind: Any, metadata: {name: any, annotations: {autoscaling.keda.sh/paused-replicas: "0"}}}'
