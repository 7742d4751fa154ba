- route:
    from:
      uri: direct:call
      steps:
        - to: "{{provider.url}}/charges?responseTimeout=2000&okStatusCodeRange=200-299,409"
