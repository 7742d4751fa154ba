- route:
    description: Stores what Stripe has responded
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - choice:
            when:
              - simple: ${header.type} == 'order.placed'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/store-payment.sql?noop=true
              - simple: ${header.type} == 'refund.requested'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/store-refund.sql?noop=true
              - simple: ${header.type} == 'order.cancelled'
                description: This consumer deliberately ignores this type. The shop requests the refund separately
                steps:
                  - stop: {}
            otherwise:
              description: Any other type becomes a dead letter, which can be replayed once this route knows it
              steps:
                - throwException:
                    exceptionType: java.lang.IllegalArgumentException
                    message: Unknown type '${header.type}'
