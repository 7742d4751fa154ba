# handle.camel.yaml:5: `sql-stored` is not supported, because its parameters would not be checked for missing values and wrong types. Write `CALL name(:#value)` in a `sql` step, or `SELECT name(:#value)` for a function.
- from:
    uri: direct:handle
    steps:
      - to: "sql-stored:add_project(INTEGER ${header.id})"
