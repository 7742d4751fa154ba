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
                  description: Saves a message that is huge, or may have caused a crash, as a dead letter in advance, so that it cannot crash the process repeatedly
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
                        description: Calls the external service (direct:call) before the transaction begins, unless a response is already saved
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
                      description: Stores the failed message through direct:dead-letter. If a batch failed, rethrows the error, because it is unknown which message caused it
                      ref: deadLetters
