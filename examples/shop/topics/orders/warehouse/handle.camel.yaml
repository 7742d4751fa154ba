- route:
    description: Stores orders, and reserves their items
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - setVariable: {name: order_id, simple: "${body[order_id]}"}
        - choice:
            when:
              - simple: ${header.type} == 'order.placed'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/store-order.sql?noop=true
                  - split:
                      description: In these steps, the body is one line
                      simple: ${body[lines]}
                      steps:
                        - to: sql:file:{{twinbox.topic-dir}}/store-line.sql?noop=true
                  - setHeader: {name: sign, constant: "1"}
                  - to: sql:file:{{twinbox.topic-dir}}/reserve.sql?noop=true
                  - to: sql:file:{{twinbox.topic-dir}}/emit-reserved.sql?noop=true
              - simple: ${header.type} == 'order.cancelled'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/cancel-order.sql?noop=true
                  - setHeader: {name: sign, constant: "-1"}
                  - to: sql:file:{{twinbox.topic-dir}}/reserve.sql?noop=true
              - simple: ${header.type} == 'refund.requested'
                description: This consumer deliberately ignores this type
                steps:
                  - stop: {}
            otherwise:
              description: Any other type becomes a dead letter, which can be replayed once this route knows it
              steps:
                - throwException:
                    exceptionType: java.lang.IllegalArgumentException
                    message: Unknown type '${header.type}'
