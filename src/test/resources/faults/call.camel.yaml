- route:
    from:
      uri: direct:call
      steps:
        - to: sql:SELECT cents FROM price?outputType=SelectOne
        - convertBodyTo:
            type: String
        - to: "{{service.url}}/charges?responseTimeout=2000&okStatusCodeRange=200-299,409"
