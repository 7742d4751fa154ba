package io.twinbox.serve;

import io.twinbox.files.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Writes a test project with three topics and four consumers. */
public record SampleProject(Path root) {

  static final List<String> CONSUMERS =
      List.of("invoices/ledger", "orders/payments", "orders/warehouse", "stock/mail");

  static final String CALL =
      """
      - from:
          uri: direct:call
          steps:
            - setHeader:
                name: Authorization
                simple: Bearer ${properties:provider.key}
            - to: "{{provider.url}}/{{twinbox.consumer}}"
      """;

  private static final String HANDLER =
      """
      - from:
          uri: direct:handle
          steps:
            - to: sql:file:{{twinbox.topic-dir}}/apply.sql?noop=true
      """;

  private static final String APPLY =
      "INSERT INTO applied (consumer, what) VALUES (:#${properties:twinbox.consumer}, convert_from(:#${body}, 'UTF8'))";

  public static SampleProject writeTo(Path root) throws IOException {
    SampleProject project = new SampleProject(root);
    for (String topic : List.of("invoices", "orders", "stock")) {
      project.set(topic, "topic.name=" + topic);
    }
    for (String folder : CONSUMERS) {
      String[] names = folder.split("/", 2);
      project.set(
          folder,
          "topic.name=%s\nsubscription.name=%s\ntwinbox.consumer=%2$s"
              .formatted(names[0], names[1]));
    }
    for (String folder : List.of("orders/payments", "orders/warehouse", "stock/mail")) {
      project.write(folder + "/handle.camel.yaml", HANDLER);
      project.write(folder + "/apply.sql", APPLY);
    }
    project.write(
        "orders/warehouse/apply.sql",
        APPLY
            + " RETURNING outbox_put('stock', what, '{}', CAST(what AS jsonb) ->> 'key', event_key => what)");
    for (String folder : List.of("orders/payments", "stock/mail")) {
      project.write(folder + "/call.camel.yaml", CALL);
      project.set(folder, "twinbox.consume.repeat-call=23h");
    }
    project.set("invoices", "twinbox.source=billing\ntwinbox.produce.from=2020-01-01T00:00:00Z");
    Path sample = Path.of("topics/invoices");
    project.write("invoices/query.sql", Files.readString(sample.resolve("query.sql")));
    for (Path file : Folders.list(sample, "{handle.camel.yaml,post-*,update-*,ledger.*}")) {
      project.write("invoices/ledger/" + file.getFileName(), Files.readString(file));
    }
    return project;
  }

  public Path path(String name) {
    return root.resolve("topics").resolve(name);
  }

  void write(String file, String text) throws IOException {
    Files.writeString(path(file), text);
  }

  void set(String folder, String settings) throws IOException {
    Files.writeString(
        Files.createDirectories(path(folder)).resolve("topic.properties"),
        settings + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
