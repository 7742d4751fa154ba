# Never add port 8080, which serves Hawtio. k8s/names adds the folder's name to the selector.
apiVersion: v1
kind: Service
metadata:
  name: receive
  labels:
    app.kubernetes.io/name: twinbox
spec:
  selector:
    app.kubernetes.io/name: twinbox
    app.kubernetes.io/component: receive
  ports:
    - name: http-webhooks
      port: 8081
      targetPort: webhooks
