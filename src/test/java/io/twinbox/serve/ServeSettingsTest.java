package io.twinbox.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.twinbox.check.ConnectionsCheck;
import io.twinbox.command.Commands;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import io.twinbox.project.RouteSets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;
import picocli.CommandLine;

@Tag("slow")
class ServeSettingsTest {

  @TempDir private Path root;
  private SampleProject project;

  @BeforeEach
  void writeProject() throws IOException {
    project = SampleProject.writeTo(root);
  }

  private List<Folder> folders() {
    return Folders.in(List.of(root)).stream().map(dir -> Folder.read(dir, Map.of())).toList();
  }

  private static Map<String, String> variables(String text) {
    return Splitter.on(' ').withKeyValueSeparator('=').split(text);
  }

  private String sharedSecrets(String variables) {
    return SharedSecrets.find(
            folders(), new FolderSettings(folders(), variables(variables), Map.of()))
        .toString();
  }

  private Map<String, List<String>> without(String... parts) {
    Map<String, List<String>> routes = new HashMap<>();
    RouteSets.without(List.of(parts), root, folders())
        .forEach((folder, sets) -> routes.put(folder.name(), sets));
    return routes;
  }

  @Test
  void anEnvironmentVariableAppliesToTheFolderWithTheLongestMatchingPrefix() throws IOException {
    project.set("orders/eu", "twinbox.consumer=orders-eu");
    FolderSettings settings =
        new FolderSettings(folders(), Map.of("ORDERS_EU_PROVIDER_KEY", "secret"), Map.of());

    assertThat(folders())
        .filteredOn(folder -> settings.of(folder).containsProperty("provider.key"))
        .extracting(Folder::name)
        .containsExactly("orders-eu");
    assertThat(folders())
        .noneMatch(folder -> settings.of(folder).containsProperty("eu.provider.key"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${properties:provider.key} |                                            |                     | PROVIDER_KEY
          ${env.TOKEN}               |                                            |                     | TOKEN
          {{apiKey}}                 |                                            |                     | API_KEY
          {{provider.key}}           |                                            | provider.key=${KEY} | KEY
          {{mail.key}}               |                                            |                     | MAIL_KEY
          none                       | ?proxyAuthPassword=RAW({{proxy.password}}) |                     | PROXY_PASSWORD
          none                       | ?sslBundle=bank                            |                     | SPRING_SSL_BUNDLE_PEM_BANK_KEYSTORE_PRIVATEKEY
          none                       | ?sslBundle={{bundle}}                      | bundle=bank         | SPRING_SSL_BUNDLE_JKS_BANK_KEYSTORE_PASSWORD
          """)
  void twoConsumersMayNotReadASecretFromTheSameEnvironmentVariable(
      String header, String options, String setting, String variable) throws IOException {
    for (String folder : List.of("orders/payments", "stock/mail")) {
      project.set(folder, "provider.url=https://example.com\n" + Objects.toString(setting, ""));
      project.write(
          folder + "/call.camel.yaml",
          SampleProject.CALL
              .replace("${properties:provider.key}", header)
              .replace("{{twinbox.consumer}}", Objects.toString(options, "")));
    }

    assertThat(sharedSecrets(variable + "=sk_live"))
        .contains("orders/payments", "stock/mail", "would share " + variable)
        .doesNotContain("sk_live");
  }

  @Test
  void twoConsumersMayNotReadASecretFromTheSameMountedFile(
      @TempDir Path first, @TempDir Path second) throws IOException {
    Files.writeString(first.resolve("provider.key"), "a");
    Files.writeString(second.resolve("provider.key"), "b");
    String forAll = "SPRING_CONFIG_IMPORT=configtree:%s/".formatted(first);

    assertThat(sharedSecrets(forAll)).contains("would share provider.key");
    assertThat(
            sharedSecrets(forAll + " MAIL_SPRING_CONFIG_IMPORT=configtree:%s/".formatted(second)))
        .isEqualTo("[]");
  }

  @Test
  void twoConsumersCanShareAnApiKeyIfEachIsExplicitlyGivenIt() {
    assertThat(
            sharedSecrets(
                "PROVIDER_URL= KEY=a MAIL_PROVIDER_KEY=${KEY} PAYMENTS_PROVIDER_KEY=${KEY}"))
        .isEqualTo("[]");
  }

  @Test
  void aRouteMayNotReadAnEnvironmentVariableDirectlyIfItsConsumerOverridesIt() throws IOException {
    project.write(
        "stock/mail/call.camel.yaml",
        SampleProject.CALL.replace("properties:provider.key", "env.TOKEN"));

    assertThat(sharedSecrets("TOKEN=a MAIL_TOKEN=b")).contains("would not get MAIL_TOKEN");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PROVIDER_KEY=a                       | Set PAYMENTS_PROVIDER_KEY and MAIL_PROVIDER_KEY
          TWINBOX_ROUTES=consume               | use --without
          TWINBOX_CONSUME_REPEATCALL=23h       | would apply to every folder
          TWINBOX_TOPIC_DIR=topics/invoices    | selects one folder
          LEDGER_TOPIC_NAME=orders             | changes topic.name
          INVOICES_TWINBOX_PRODUCE_MAX_EVENTS=9 | commands would not see
          LEDGER_TWINBOX_OPERATE_OPERATORS=@a.b | one console
          LEDGER_SPRING_DATASOURCE_URL=other   | one database
          WAREHOUSE_TWINBOX_RELOAD=true        | have the same prefix
          """)
  void aBrokenFolderThatIsNotServedDoesNotHideErrorsInEnvironmentVariables(
      String variable, String error) throws IOException {
    project.set("warehouse", "topic.name=warehouse");
    project.write("stock/mail/call.camel.yaml", SampleProject.CALL + "]");

    assertThatThrownBy(() ->
            new ProjectService(root, List.of("topics/stock/mail"), variables(variable), Map.of()))
        .hasMessageContaining(error);
  }

  @Test
  void aStandInsResponsesAreBookedOnlyInTheLocalRunsDatabase() {
    String rehearsal =
        "LOCAL_RUN_SEND_REQUESTS_TO=http://127.0.0.1:1 LOCAL_RUN_DATABASE=jdbc:postgresql:local SPRING_DATASOURCE_URL=jdbc:postgresql:";

    assertThat(
            new FolderSettings(folders(), variables(rehearsal + "local"), Map.of()).checkShared())
        .isEmpty();
    assertThat(new FolderSettings(folders(), variables(rehearsal + "shop"), Map.of()).checkShared())
        .asString()
        .contains("would book a stand-in's responses");
  }

  @Test
  void theServeCommandReportsEveryMisconfiguredFolder() throws IOException {
    Files.delete(project.path("orders/warehouse/handle.camel.yaml"));
    project.set("stock/mail", "twinbox.consume.concurrency=0");
    StringWriter errors = new StringWriter();
    CommandLine line =
        Commands.line(new MockEnvironment(), arguments -> {}, null).setErr(new PrintWriter(errors));

    assertThat(line.execute("serve", root.toString())).isEqualTo(1);
    assertThat(line.execute("serve", root.resolve("topics").toString())).isEqualTo(1);
    assertThat(line.execute("serve", project.path("orders").toString())).isEqualTo(2);

    assertThat(errors.toString())
        .contains(
            "warehouse: This consumer has no handle.camel.yaml",
            "mail/topic.properties:5: twinbox.consume.concurrency must be",
            "orders is only a part of a project");
  }

  @Test
  void theWithoutOptionTurnsOffTheNamedRouteSetsAndFolders() {
    assertThat(
            without(
                "produce",
                "topics/stock/",
                "./topics/orders:dispatch",
                "topics/orders/payments:consume"))
        .isEqualTo(
            Map.of(
                "invoices",
                List.of("dispatch", "maintain", "reconcile"),
                "ledger",
                List.of("consume", "maintain", "reconcile"),
                "orders",
                List.of("maintain"),
                "payments",
                List.of("maintain", "reconcile"),
                "warehouse",
                List.of("consume", "maintain", "reconcile")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"consumer", "topics/order", "topics/orders:publish", "topics"})
  void theWithoutOptionRejectsUnknownNamesAndCannotExcludeTheWholeProject(String part) {
    assertThatThrownBy(() -> without(part)).hasMessageStartingWith("--without");
  }

  @Test
  void consumersShareTheDatabaseConnectionsThatAreNotReservedForOtherWork() {
    Map<Folder, List<String>> routes = RouteSets.without(List.of(), root, folders());

    assertThat(Connections.divide(45, routes, folder -> 12).values())
        .containsExactly(5, 8, 3, 8, 8, 3, 8);
    assertThat(Connections.divide(500, routes, folder -> 12).values()).containsOnly(12);
    assertThatThrownBy(() -> Connections.divide(24, routes, folder -> 12))
        .hasMessageContaining("needs at least 25");
  }

  @Test
  void quotesAroundASecretAndOptionsInTheUrlGetAWarning() {
    Map<String, String> variables =
        Map.of(
            "SPRING_DATASOURCE_URL",
            "jdbc:postgresql://127.0.0.1/shop?options=-cjit=on",
            "TWINBOX_RESTORE_INSTANCE",
            "shop-db-1",
            "MAIL_PROVIDER_KEY",
            "\"sk_live\"");
    try (ProjectService service = new ProjectService(root, List.of(), variables, Map.of())) {
      assertThat(service.warnings())
          .hasSize(2)
          .asString()
          .contains("MAIL_PROVIDER_KEY has quotes", "session settings")
          .doesNotContain("sk_live");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "without = [] # connections = 24 | 0",
        "connections = 24 | 1",
        "connections = 25 | 0",
        "connections = var.limit | 0",
        "connections = 24;without = [\"topics/stock\"] | 0"
      })
  void checkComparesTheProjectWithTheConnectionsOfItsService(String inputs, int findings)
      throws IOException {
    Files.writeString(
        Files.createDirectory(root.resolve("deploy")).resolve("cloud-run.tf"),
        inputs.replace(';', '\n'));

    assertThat(ConnectionsCheck.check(root, note -> {}))
        .hasSize(findings)
        .allMatch(finding -> finding.remedy().contains("connections = 25"));
  }
}
