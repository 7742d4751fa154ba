- route:
    description: Stores the id that Resend has given the reminder, if one was sent
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - to: sql:file:{{twinbox.topic-dir}}/store-mail.sql
