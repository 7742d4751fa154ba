- route:
    description: Books the outcomes of payments, and chargebacks
    from:
      uri: direct:handle
      steps:
        - validate:
            description: An event without a type becomes a dead letter
            simple: ${header.type} != null
        - unmarshal:
            json: {}
        - choice:
            description: Stripe has hundreds of other types and keeps adding more, so this consumer deliberately ignores them
            when:
              - simple: ${header.type} in 'payment_intent.succeeded,payment_intent.payment_failed,payment_intent.canceled'
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/book-payment.sql
              - simple: ${header.type} in 'charge.dispute.funds_withdrawn,charge.dispute.funds_reinstated'
                description: Not charge.dispute.created, which Stripe also sends for inquiries that move no money
                steps:
                  - to: sql:file:{{twinbox.topic-dir}}/book-chargeback.sql
