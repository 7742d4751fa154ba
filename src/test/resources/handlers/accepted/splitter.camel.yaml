# In the form of https://camel.apache.org/components/4.14.x/eips/split-eip.html and .../sql-component.html, "Using the batch mode"
- from:
    uri: direct:handle
    steps:
      - unmarshal:
          json: {}
      - setHeader:
          name: size
          simple: "${iif(${body[id]} > 10,large,small)}"
      - split:
          simple: ${body[lines]}
          steps:
            - to: "sql:insert into projects (id, project, license) values (:#id, :#project, 'ASF')"
      - setBody:
          simple: ${body[lines]}
      - to: "sql:update projects set license = 'Apache' where project = :#project?batch=true"
