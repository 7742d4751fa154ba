- route:
    id: consume
    description: Receives the messages of the Pub/Sub subscription, and applies each exactly once
    note: A message is acknowledged once it has been applied or stored for a retry. To stop the consumer, use the operation pause.
    streamCache: false
    from:
      note: >-
        You can add steps to this copy of a built-in route (docs/edit-built-in-routes.md).
        Keep this note, which turns the copy on, and lists the original steps.
        twinbox-copy consume=9ce2 consume-receive=2227 consume-attempt=e9bd
      id: consume-receive
      uri: google-pubsub
      parameters:
        projectId: "{{google.cloud.project}}"
        destinationName: "{{subscription.name}}"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - log:
            id: consume-log
            message: "Received event ${header.outbox_id}"
        - to:
            id: consume-count
            uri: micrometer:counter:orders.received
        - to:
            id: consume-attempt
            uri: direct:attempt
