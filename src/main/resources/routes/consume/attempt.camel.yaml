- route:
    id: attempt
    description: Applies a fresh or stored message, or stores it if it fails or has to wait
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
                  description: A message that may not fit into memory is stored first, so that it can crash only one process
                  ref: messageMemory
              - filter:
                  id: attempt-has-call
                  description: If the consumer has a call.camel.yaml
                  expression:
                    ref:
                      expression: callBeforeTransaction
                  steps:
                    - process:
                        id: attempt-answer
                        description: Calls the external service through direct:call, unless its response is known, and waits for a free transaction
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
                      description: Sends the message to direct:dead-letter until it is stored. In a shared transaction, throws the failure instead
                      ref: deadLetters
