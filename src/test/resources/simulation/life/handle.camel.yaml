- from:
    uri: direct:handle
    steps:
      - unmarshal:
          json: {}
      - to: sql:file:{{twinbox.topic-dir}}/book.sql
