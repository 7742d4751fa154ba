# In the form of .../sql-component.html, "Using expression parameters in producers". A field that may be missing is optional.
- from:
    uri: "direct:handle"
    steps:
      - unmarshal:
          json: {}
      - to:
          uri: "sql:insert into projects (id, project, license) values (:#${body[id]}, :#${body[project]}, :#${optional(${body[license]})})"
