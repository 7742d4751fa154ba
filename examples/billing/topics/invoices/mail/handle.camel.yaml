- route:
    description: Stores the id that Resend has given the mail
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: sql:INSERT INTO invoice_mail VALUES (:#invoice_id, CAST(:#${variable.response} AS jsonb) ->> 'id')
