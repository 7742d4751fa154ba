- route:
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: "sql:INSERT INTO payment VALUES (simulation.handle('billing', :#order), :#${variable.response})"
