- route:
    id: replay
    description: Tries stored messages again when they are due or an operator wants it
    note: >-
      A stored message is deleted in the transaction of the effect. That transaction
      also takes the next one of its ordering key. The poll strategy waits until there is reason to look, and for a turn.
    from:
      id: replay-poll
      uri: scheduler
      parameters:
        name: replay
        delay: 1
        pollStrategy: "#bean:storedMessages"
        exceptionHandler: "#bean:logAndRetry"
      steps:
        - to:
            id: replay-take
            uri: sql:classpath:sql/consume/take.sql
        - bean:
            id: replay-attempt
            description: Sends each to direct:attempt, on the threads that apply fresh messages, too
            ref: storedMessages
            method: start
