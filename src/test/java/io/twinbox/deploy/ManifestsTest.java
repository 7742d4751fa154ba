package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** The manifests of {@code k8s/topics/invoices} match the program. */
class ManifestsTest {

  private static final List<JsonNode> MANIFESTS = new ArrayList<>();
  private static final Path INVOICES = Path.of("k8s/topics/invoices");
  private static final Properties SETTINGS = new Properties();

  @BeforeAll
  static void build() throws IOException {
    MANIFESTS.addAll(build(INVOICES));
    try (var settings =
        Files.newBufferedReader(Path.of("src/main/resources/application.properties"))) {
      SETTINGS.load(settings);
    }
  }

  private static List<JsonNode> build(Path overlay) throws IOException {
    return Rendered.from(overlay).manifests();
  }

  /** Copies what users take from the repository, and returns the copy's overlay. */
  private static Path copyOverlay(Path folder) throws IOException {
    FileSystemUtils.copyRecursively(Path.of("k8s"), folder.resolve("k8s"));
    FileSystemUtils.copyRecursively(Path.of("topics"), folder.resolve("topics"));
    return folder.resolve(INVOICES);
  }

  @Test
  void whoeverUsesAGeneratedSecretKnowsItsName(@TempDir Path folder) throws IOException {
    Path overlay = copyOverlay(folder);
    Files.writeString(
        overlay.resolve("kustomization.yaml"),
        """
        secretGenerator:
          - name: twinbox-login
            literals: [SPRING_SECURITY_USER_PASSWORD=secret]
          - name: keda-database
            literals: [connection=secret]
        """,
        StandardOpenOption.APPEND);

    String manifests = build(overlay).toString();

    assertThat(manifests)
        .containsPattern("invoices-twinbox-login-\\w{10}")
        .containsPattern("invoices-keda-database-\\w{10}")
        .doesNotContain("\"twinbox-login\"", "\"keda-database\"");
  }

  @Test
  void theQueryHasANightlyReconcile() throws IOException {
    Rendered rendered = Rendered.from(INVOICES);

    JsonNode job = rendered.pods().get("invoices-reconcile");
    JsonNode produce = rendered.pods().get("invoices-produce");
    for (String field :
        List.of(
            "/automountServiceAccountToken",
            "/securityContext",
            "/initContainers",
            "/volumes",
            "/restartPolicy",
            "/containers/0/image",
            "/containers/0/securityContext")) {
      assertThat(job.at(field)).as(field).isEqualTo(produce.at(field));
    }
    assertThat(job.toString()).doesNotContain("twinbox-login", "/actuator/health");
    assertThat(job.get("serviceAccountName").asText()).isEqualTo("invoices-recon");
    assertThat(rendered.get("ServiceAccount", "invoices-recon").toString())
        .contains("\"invoices-recon@my-project.iam.gserviceaccount.com\"");
    assertThat(rendered.environment(job))
        .containsEntry("TWINBOX_ROUTES", "recon")
        .containsEntry(
            "SPRING_DATASOURCE_USERNAME",
            "${topic.name}-${twinbox.routes}@${google.cloud.project}.iam");
    assertThat(rendered.environment(rendered.pods().get("invoices-maintain")))
        .containsEntry("TWINBOX_RECONCILE_SCHEDULED", "true");
    assertThat(rendered.get("CronJob", "invoices-reconcile").findValue("podFailurePolicy"))
        .asString()
        .as("A run that has found a difference is not repeated")
        .contains("FailJob", "[1,");
  }

  @Test
  void theProjectIsNamedInOnePlace() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("k8s"))) {
      assertThat(files.filter(Files::isRegularFile).filter(ManifestsTest::namesTheProject))
          .containsExactly(INVOICES.resolve("environment.properties"));
    }
    assertThat(MANIFESTS.toString())
        .doesNotContainPattern("(?<!_)PROJECT")
        .contains(
            "invoices-dispatch@my-project.iam.gserviceaccount.com",
            "europe-docker.pkg.dev/my-project/twinbox/twinbox:",
            "my-project:europe-west1:twinbox",
            "/v1/projects/my-project/location/");
  }

  private static boolean namesTheProject(Path file) {
    try {
      return Files.readString(file).contains("my-project");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kubernetes cannot change a job. */
  @Test
  void theMigrationJobIsReplacedByWhateverAppliesTheManifests() {
    assertThat(manifests("Job"))
        .singleElement()
        .extracting(job -> job.at("/metadata/annotations").toString())
        .asString()
        .contains(
            "\"kustomize.toolkit.fluxcd.io/force\":\"enabled\"",
            "\"argocd.argoproj.io/hook\":\"Sync\"",
            "\"argocd.argoproj.io/hook-delete-policy\":\"BeforeHookCreation\"");
  }

  @Test
  void everyProcessHasItsOwnServiceAccount() {
    assertThat(pods()).hasSize(6);
    assertThat(pods().map(pod -> pod.path("serviceAccountName").asText()))
        .doesNotHaveDuplicates()
        .isSubsetOf(manifests("ServiceAccount").map(a -> a.at("/metadata/name").asText()).toList());
  }

  @Test
  void variablesAreSettingsOfTwinbox() {
    Stream<String> variables =
        Stream.concat(
            pods()
                .flatMap(pod -> stream(pod.at("/containers/0/env")))
                .map(e -> e.path("name").asText()),
            manifests("ConfigMap")
                .filter(map -> map.at("/metadata/name").asText().contains("environment"))
                .flatMap(map ->
                    StreamSupport.stream(
                        ((Iterable<String>) () -> map.path("data").fieldNames()).spliterator(),
                        false)));
    List<String> known =
        SETTINGS.stringPropertyNames().stream().map(ManifestsTest::variable).toList();
    assertThat(
            variables.filter(v ->
                !v.startsWith("SPRING_DATASOURCE_")
                    && !v.equals("CLOUD_SQL_INSTANCE")
                    && !v.equals("SERVICE_ACCOUNT")
                    && !v.equals("JAVA_TOOL_OPTIONS")))
        .contains("TWINBOX_ROUTES", "GOOGLE_CLOUD_PROJECT")
        .isSubsetOf(known);
  }

  @Test
  void noPodUsesAJavaOptionThatJava28Refuses() {
    assertThat(pods().flatMap(pod -> stream(pod.at("/containers/0/env"))))
        .noneMatch(variable -> variable.path("value").asText().contains("-XX:MaxRAM="));
  }

  private static String variable(String setting) {
    return setting.replace('.', '_').replace("-", "").toUpperCase();
  }

  @Test
  void portsAndGracePeriodsMatchTheSettings() {
    int camelStops = Integer.parseInt(SETTINGS.getProperty("camel.main.shutdown-timeout"));
    int webServerStops = 30;
    assertThat(pods())
        .filteredOn(pod -> !pod.path("serviceAccountName").asText().endsWith("-recon"))
        .allSatisfy(pod -> {
          assertThat(pod.at("/containers/0/ports/0/containerPort").asText())
              .isEqualTo(SETTINGS.getProperty("server.port"));
          assertThat(pod.path("terminationGracePeriodSeconds").asInt())
              .isGreaterThan(camelStops + webServerStops);
        });
  }

  @Test
  void allFilesOfTheTopicAreDeployed() throws IOException {
    JsonNode topic =
        manifests("ConfigMap")
            .filter(map -> map.path("data").has("topic.properties"))
            .findAny()
            .orElseThrow()
            .path("data");
    try (Stream<Path> files = Files.list(Path.of("topics/invoices"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          // An administrator runs the business-*.sql files.
          .filteredOn(name ->
              !name.startsWith("business-")
                  && !name.matches(".*\\.(test\\.yaml|schema\\.json)")
                  && !name.equals("kustomization.yaml"))
          .allSatisfy(name -> assertThat(topic.has(name)).as(name).isTrue());
    }
  }

  private static Stream<JsonNode> manifests(String kind) {
    return MANIFESTS.stream().filter(manifest -> manifest.path("kind").asText().equals(kind));
  }

  private static Stream<JsonNode> pods() {
    return MANIFESTS.stream()
        .flatMap(manifest -> manifest.findValues("template").stream())
        .map(template -> template.path("spec"))
        .filter(spec -> spec.has("containers"));
  }

  private static Stream<JsonNode> stream(JsonNode list) {
    return StreamSupport.stream(list.spliterator(), false);
  }
}
