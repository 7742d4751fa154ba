# handle.camel.yaml:5: `seda` is not part of Twinbox's image. Use one of bean, class, dataformat, direct, jdbc, language, log, micrometer, sql, validator, xslt. If it only transforms or validates, add org.apache.camel:camel-seda:4.22.3 to the project's lib/ (docs/add-jars.md).
- from:
    uri: direct:handle
    steps:
      - to: "seda:insert?waitForTaskToComplete=Never"
