# handle.camel.yaml:5: `toD` lets the message choose an endpoint. For a URL, set the header CamelHttpUri before `to` (docs/email-and-webhooks.md#send-webhooks), or CamelHttpPath and CamelHttpQuery for its path and query. For other endpoints, use `choice`.
- from:
    uri: direct:handle
    steps:
      - toD: "sql:insert into ${header.table} (id) values (1)"
