- route:
    description: Sends a reminder through Resend, unless the invoice has been paid
    from:
      uri: direct:call
      steps:
        - unmarshal:
            json: {}
        - to:
            uri: sql:file:{{twinbox.topic-dir}}/find-unpaid.sql?outputType=SelectOne
            variableReceive: debtor
        - filter:
            simple: ${variable.debtor} != null
            steps:
              - validate:
                  simple: ${variable.debtor[email]} != null
              - setHeaders:
                  headers:
                    - {name: Authorization, simple: "Bearer ${properties:provider.key}"}
                    - {name: Idempotency-Key, simple: "${header.Idempotency-Key}/reminder"}
              - setVariables:
                  variables:
                    - {name: subject, simple: "Reminder for invoice ${body[invoice_id]}"}
                    - {name: html, simple: "resource:file:{{twinbox.topic-dir}}/reminder.html"}
              - setBody:
                  simple: >-
                    ${map(from, billing@example.com, to, ${variable.debtor[email]},
                    subject, ${variable.subject}, html, ${variable.html})}
              - to: "{{provider.url}}/emails"
