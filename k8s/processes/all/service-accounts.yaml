# k8s/names replaces NAME, and k8s/project replaces PROJECT.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dispatch
  annotations:
    iam.gke.io/gcp-service-account: NAME-dispatch@PROJECT
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: consume
  annotations:
    iam.gke.io/gcp-service-account: NAME-consume@PROJECT
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: maintain
  annotations:
    iam.gke.io/gcp-service-account: NAME-maintain@PROJECT
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: produce
  annotations:
    iam.gke.io/gcp-service-account: NAME-produce@PROJECT
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: migrate
  annotations:
    iam.gke.io/gcp-service-account: NAME-migrate@PROJECT
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: receive
  annotations:
    iam.gke.io/gcp-service-account: NAME-receive@PROJECT
