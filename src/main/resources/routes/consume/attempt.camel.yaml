- route:
    id: attempt
    description: Applies a message, or stores it for a later attempt if it fails or has to wait
    streamCache: false
    from:
      id: attempt-call
      uri: direct:attempt
      steps:
        - doTry:
            id: attempt-try
            steps:
              - process:
                  id: attempt-memory
                  description: Stores a message that may not fit into memory before applying it, so that it can crash only one process
                  ref: messageMemory
              - filter:
                  id: attempt-has-call
                  description: Runs the nested step only if the consumer has a call.camel.yaml
                  expression:
                    ref:
                      expression: callBeforeTransaction
                  steps:
                    - process:
                        id: attempt-answer
                        description: Calls the external service through direct:call, unless the response is known, and waits until a transaction may begin
                        ref: callBeforeTransaction
              - to:
                  id: attempt-apply
                  uri: direct:apply
              - process:
                  id: attempt-age
                  ref: messageAge
            doCatch:
              - id: attempt-failed
                exception:
                  - java.lang.Exception
                steps:
                  - process:
                      id: attempt-store
                      description: Stores the failed message through direct:dead-letter, with retries. Rethrows the failure if a batch shares the transaction
                      ref: deadLetters
