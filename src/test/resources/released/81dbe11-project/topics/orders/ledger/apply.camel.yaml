- route:
    id: apply
    description: Records the message key in the inbox and runs the consumer's handler, in one transaction
    note: >-
      The message key and the handler's changes are committed together or not at all. A duplicate is skipped, because its key is in
      the inbox. A duplicate that arrives while the original is being applied waits for the original's transaction.
    streamCache: false
    from:
      note: >-
        You can add steps to this copy of a built-in route (docs/edit-built-in-routes.md).
        Keep this note, which turns the copy on, and lists the original steps.
        twinbox-copy apply=6fb5 apply-call=19b5 apply-transaction=4ac9 apply-once=d082
        apply-handle=7459
      id: apply-call
      uri: direct:apply
      steps:
        - transacted:
            id: apply-transaction
            steps:
              - idempotentConsumer:
                  id: apply-once
                  idempotentRepository: inbox
                  removeOnFailure: false
                  expression:
                    ref:
                      expression: messageKey
                  steps:
                    - to:
                        id: apply-audit
                        uri: sql:file:{{twinbox.topic-dir}}/audit.sql
                        parameters:
                          noop: true
                    - to:
                        id: apply-handle
                        description: The consumer's handler, in handle.camel.yaml
                        uri: direct:handle
