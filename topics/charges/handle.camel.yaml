- route:
    id: charges-handle
    description: Stores the provider's response
    from:
      id: charges-handle-call
      uri: direct
      parameters:
        name: handle
      steps:
        - unmarshal:
            id: charges-payload
            description: Parses the JSON payload
            json: {}
        - to:
            id: charges-store
            description: Inserts one row per charge
            uri: sql
            parameters:
              query: file:{{twinbox.topic-dir}}/store-charge.sql
              noop: true
