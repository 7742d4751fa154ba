- route:
    id: invoices-handle
    description: Posts an invoice event to the ledger and to the customer's balance
    note: >-
      Runs inside the transaction that takes the message's key in the inbox: both statements commit together, once, or not
      at all.
    from:
      id: invoices-handle-call
      uri: direct
      parameters:
        name: handle
      steps:
        - unmarshal:
            id: invoices-payload
            description: Parses the JSON payload
            json: {}
        - validate:
            id: invoices-known-type
            description: An event of any other type becomes a dead letter, which can be replayed once the handler knows it
            expression:
              simple:
                expression: ${body[event_type]} in 'issued,corrected,reminded,paid'
        - to:
            id: invoices-post-ledger
            description: Inserts one ledger entry per event
            uri: sql
            parameters:
              query: file:{{twinbox.topic-dir}}/post-ledger.sql
              noop: true
        - to:
            id: invoices-update-balance
            description: Updates what the customer owes
            uri: sql
            parameters:
              query: file:{{twinbox.topic-dir}}/update-balance.sql
              noop: true
