- route:
    description: Stores the id that Resend has given the reminder, if one was sent
    from:
      uri: direct:handle
      steps:
        - unmarshal:
            json: {}
        - filter:
            description: There is no response if the call has made no request
            simple: ${variable.response} != null
            steps:
              - to: sql:file:{{twinbox.topic-dir}}/store-mail.sql
