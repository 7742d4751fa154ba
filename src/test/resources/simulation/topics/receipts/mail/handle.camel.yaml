- route:
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: "sql:SELECT simulation.handle('mail', :#order)"
