# The topic invoices: kubectl apply -k k8s/topics/invoices
# docs/deploy-variants.md shows how to add another topic.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: twinbox
namePrefix: invoices-
resources:
  - ../../base
  - service-accounts.yaml
components:
  # The topic's files: query, handler, statements, settings.
  - ../../../topics/invoices
  - ../../components/keda
  - ../../components/monitoring
  - ../../components/reconcile
labels:
  - pairs:
      twinbox.io/topic: invoices
    includeSelectors: true
    includeTemplates: true
    fields:
      - kind: PodMonitoring
        path: spec/selector/matchLabels
# They replace PROJECT, in this folder, by the project of environment.properties.
transformers:
  - ../../project
  # Remove it if the image is not in Artifact Registry.
  - ../../project/registry
  - ../../project/keda
images:
  - name: twinbox
    newName: europe-docker.pkg.dev/PROJECT/twinbox/twinbox
    newTag: 0.13.0
configMapGenerator:
  - name: environment
    behavior: merge
    envs:
      - environment.properties
patches:
  - target:
      kind: ScaledObject
      name: dispatch
    patch: |-
      - op: replace
        path: /spec/triggers/0/metadata/query
        value: SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = 'invoices' AND due_at <= now()
  - target:
      kind: ScaledObject
      name: consume
    patch: |-
      - op: replace
        path: /spec/triggers/0
        value:
          type: prometheus
          metadata:
            serverAddress: https://monitoring.googleapis.com/v1/projects/PROJECT/location/global/prometheus
            query: sum(pubsub_googleapis_com:subscription_num_undelivered_messages{subscription_id="invoices-ledger"})
            # One pod per 20,000 unacknowledged messages.
            threshold: "20000"
          authenticationRef:
            name: google
