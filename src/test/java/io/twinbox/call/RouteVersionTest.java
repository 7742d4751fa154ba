package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import io.twinbox.route.camel.RouteSource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.mock.env.MockEnvironment;

class RouteVersionTest {

  private static final String ROUTE =
      """
      - from:
          uri: direct:call
          steps:
            - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/charge"}
      """;

  @TempDir private Path folder;

  private static String of(String route) {
    return RouteVersion.of(List.of(new RouteSource("file", "call.camel.yaml", route)), List.of())
        .hash();
  }

  private RouteVersion with(String name, String text) throws Exception {
    Files.writeString(folder.resolve(name), text);
    return version();
  }

  private RouteVersion version() throws Exception {
    MockEnvironment settings =
        new MockEnvironment().withProperty("twinbox.topic-dir", folder.toString());
    try (CamelContext camel = TopicCamel.create(settings, new PGSimpleDataSource())) {
      return RouteVersion.of(new ConsumerFolder(camel, folder));
    }
  }

  private RouteVersion withJar(String content, long time) throws Exception {
    Path jar = Files.createDirectories(folder.resolve("lib")).resolve("own.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      ZipEntry entry = new ZipEntry("Own.class");
      entry.setTime(time);
      out.putNextEntry(entry);
      out.write(content.getBytes(StandardCharsets.UTF_8));
    }
    return version();
  }

  @Test
  void theFilesThatACallRouteUsesAreHashedSeparatelyFromTheRouteItself() throws Exception {
    String route = "- from: {uri: 'direct:%s', steps: [%s]}";
    String mail =
        "setBody: {simple: 'resource:file:{{twinbox.topic-dir}}/mail.html'}, to: 'sql:file:{{twinbox.topic-dir}}/find.sql'";
    assertThat(with("call.camel.yaml", route.formatted("call", "to: 'direct:mail'")).files())
        .isNull();
    with("mail.html", "Dear");
    with("find.sql", "SELECT 1");
    RouteVersion first = with("mail.camel.yaml", route.formatted("mail", mail));

    assertThat(
            List.of(
                with("mail.camel.yaml", "# Mails\n" + route.formatted("mail", mail)),
                with("find.sql", "SELECT 2"),
                with("store.camel.yaml", route.formatted("store", "log: a")),
                with("handle.camel.yaml", route.formatted("handle", "to: 'direct:store'"))))
        .containsOnly(first);
    List<RouteVersion> edited =
        List.of(
            first,
            with("mail.html", "Hello"),
            with("mail.camel.yaml", route.formatted("mail", mail + ", log: a")),
            withJar("a", 0),
            withJar("b", 0));
    assertThat(edited)
        .doesNotHaveDuplicates()
        .extracting(RouteVersion::hash)
        .containsOnly(first.hash());
    assertThat(withJar("b", 1_800_000_000_000L)).as("built again").isEqualTo(edited.get(4));
  }

  @Test
  void theRouteHashIgnoresCommentsIdsAndDescriptions() {
    assertThat(of(ROUTE))
        .as("databases keep it")
        .isEqualTo("9afc5b124ff70211")
        .isEqualTo(of("# Charges\r\n" + ROUTE.replace("{name", "{id: key, description: Key, name")))
        .isNotEqualTo(of(ROUTE.replace("/charge", "/pay")));
  }
}
