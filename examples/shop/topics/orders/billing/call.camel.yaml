- route:
    description: Charges and refunds at Stripe. For other types of events, it makes no request
    from:
      uri: direct:call
      steps:
        - unmarshal:
            json: {}
        - setHeaders:
            headers:
              - {name: Authorization, simple: "Bearer ${properties:provider.key}"}
              - {name: Content-Type, constant: application/x-www-form-urlencoded}
              - {name: Idempotency-Key, simple: "${header.Idempotency-Key}/billing"}
        - choice:
            when:
              - simple: ${header.type} == 'order.placed'
                steps:
                  - setBody:
                      simple: >-
                        ${map(amount, ${minorUnits(${body[total]}, EUR)}, currency, eur,
                        customer, ${body[customer_id]}, payment_method, ${body[payment_method]},
                        off_session, true, confirm, true,
                        metadata, ${map(order_id, ${body[order_id]}, idempotency_key, ${header.Idempotency-Key})})}
                  - to:
                      description: A declined card (402) is a result
                      uri: "{{provider.url}}/v1/payment_intents?okStatusCodeRange=200-299,402"
              - simple: ${header.type} == 'refund.requested'
                steps:
                  - to:
                      uri: sql:file:{{twinbox.topic-dir}}/find-payment.sql?outputType=SelectOne
                      variableReceive: payment_id
                  - validate:
                      description: An order that is not paid yet, or that has a chargeback, needs a person
                      simple: ${variable.payment_id} != null
                  - setBody:
                      simple: >-
                        ${map(payment_intent, ${variable.payment_id}, amount, ${minorUnits(${body[amount]}, EUR)},
                        metadata, ${map(order_id, ${body[order_id]}, idempotency_key, ${header.Idempotency-Key})})}
                  - to: "{{provider.url}}/v1/refunds"
