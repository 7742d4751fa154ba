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
                  description: Stores a huge message as a dead letter before processing it, so that it is not retried if the process runs out of memory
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
                        description: Calls the external service through direct:call, unless an earlier attempt got a response. Then waits for its turn to use the database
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
                      description: Stores the failed message through direct:dead-letter. In a batch, rethrows instead, because another message may be at fault
                      ref: deadLetters
