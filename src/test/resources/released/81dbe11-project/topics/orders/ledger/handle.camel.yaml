# yaml-language-server: $schema=https://raw.githubusercontent.com/apache/camel/camel-4.22.3/dsl/camel-yaml-dsl/camel-yaml-dsl/src/generated/resources/schema/camelYamlDsl.json
- route:
    description: Applies an event. Everything that it writes is committed once, or not at all
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - choice:
            when:
              - simple: ${header.type} == 'created'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/store.sql?noop=true
              - simple: ${header.type} in 'viewed,shared'
                description: Types that this consumer knows, and does not need
                steps:
                  - stop: {}
            otherwise:
              description: Any other type becomes a dead letter, which can be replayed once this route knows it
              steps:
                - throwException:
                    exceptionType: java.lang.IllegalArgumentException
                    message: The attribute `type` is '${header.type}', which this handler does not know
