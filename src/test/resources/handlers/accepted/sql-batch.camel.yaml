# In the form of https://camel.apache.org/components/4.14.x/sql-component.html, "Using the batch mode"
- from:
    uri: direct:handle
    steps:
      - unmarshal:
          json: {}
      - setBody:
          simple: ${body[lines]}
      - to: "sql:insert into projects (id, project) values (:#id, :#project)?batch=true"
