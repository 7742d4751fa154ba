package io.twinbox.dev.deploy;

import static java.util.Map.entry;

import io.twinbox.config.SettingNames;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.local.bigquery.LocalBigQuery;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;

/**
 * Writes the initial files of a project, a topic and a consumer. It never replaces a file.
 *
 * @param consumer the consumer's name, or null to create only a topic
 * @param from the first day that a query reads, or null if the user has yet to choose it
 * @param reported the files that have already been printed as created or changed
 */
public record Templates(
    Path project,
    String topic,
    String consumer,
    LocalDate from,
    PrintWriter out,
    Set<Path> reported) {

  private static final Pattern TOKEN =
      Pattern.compile("%(TOPIC|CONSUMER|SOURCE|TABLE|NAME|DEPLOY|SCHEMA|URL|FOLDER|START)%");

  /** The URL of Camel's JSON schema, which editors use to complete and validate routes. */
  private static final String SCHEMA =
      "https://raw.githubusercontent.com/apache/camel/camel-%s/dsl/camel-yaml-dsl/camel-yaml-dsl/src/generated/resources/schema/camelYamlDsl.json"
          .formatted(CamelContext.class.getPackage().getImplementationVersion());

  /** A service account's name has at most 30 characters, and the suffix -maintain takes 9. */
  private static final int MAX_PREFIX_LENGTH = 21;

  public Templates {
    // Validate names more strictly than Pub/Sub, because they become part of service account names.
    for (String name : new String[] {topic, consumer}) {
      if (name != null && !name.matches("(?!goog)[a-z][a-z0-9-]{1,19}[a-z0-9]")) {
        throw new IllegalArgumentException(
            "`%s` cannot be a name. Use 3 to 21 lower-case letters, digits and hyphens, such as order-events, and do not begin with goog."
                .formatted(name));
      }
    }
  }

  public Templates(Path project, String topic, String consumer, PrintWriter out) {
    this(project, topic, consumer, null, out, new HashSet<>());
  }

  public Path topicDir() {
    return project.resolve("topics").resolve(topic);
  }

  public Path consumerDir() {
    return topicDir().resolve(consumer);
  }

  public void writeProject() throws IOException {
    // If the repository already has a README, write Twinbox's README into the folder topics.
    write(
        "README.md",
        Files.exists(project.resolve("README.md"))
            ? project.resolve("topics/README.md")
            : project.resolve("README.md"));
    // GitHub runs only workflows at the repository's root, so write one there for each project.
    Path top = Folders.absolute(project).relativize(repository());
    String suffix = pathInRepository().substring(1).replaceAll("[^\\p{L}\\d]+", "-");
    write(
        "ci.yaml",
        project
            .resolve(top)
            .resolve(".github/workflows/twinbox%s.yaml".formatted(suffix))
            .normalize());
    write("vscode.json", project.resolve(".vscode/settings.json"));
  }

  private Path repository() {
    return Folders.repository(project).orElse(Folders.absolute(project));
  }

  private String pathInRepository() {
    return Path.of(".").resolve(repository().relativize(Folders.absolute(project))).toString();
  }

  public void writeTopic() throws IOException {
    write("topic.properties", topicDir().resolve("topic.properties"));
  }

  public void writeQuery() throws IOException {
    String table = "shop." + sqlName(topic);
    write("query.sql", topicDir().resolve("query.sql"));
    write("schema.json", topicDir().resolve(table + ".schema.json"));
    write("rows.csv", topicDir().resolve(table + ".csv"));
    askForStart();
    writeQueryTest();
  }

  public void writeTotals() throws IOException {
    for (String file : List.of("totals.bigquery.sql", "totals.postgres.sql")) {
      write(file, consumerDir().resolve(topic + "." + file));
    }
  }

  /** Adds the query's start time to topic.properties, or a line for the user to fill in. */
  private void askForStart() throws IOException {
    Path file = topicDir().resolve("topic.properties");
    String settings = TopicFile.read(file).stripTrailing() + "\n";
    String start = from == null ? "$0" : "$1" + from + "T00:00:00Z";
    Files.writeString(
        file, settings + read("query.properties").replaceFirst("#(twinbox\\S+=)", start));
    changed(file);
  }

  public void writeConsumer() throws IOException {
    write("consumer.properties", consumerDir().resolve("topic.properties"));
    write("handle.camel.yaml", consumerDir().resolve("handle.camel.yaml"));
    write("store.sql", consumerDir().resolve("store.sql"));
    write("business-tables.sql", consumerDir().resolve("business-tables.sql"));
    write("test.yaml", consumerDir().resolve(consumer + ".test.yaml"));
    writeQueryTest();
  }

  /**
   * Writes the sample test query.test.yaml, but only if it can pass. That requires that the user
   * has not edited the generated SQL files, and that this machine can run the local BigQuery.
   */
  private void writeQueryTest() throws IOException {
    if (consumer != null
        && LocalBigQuery.MISSING == null
        && isUnedited(topicDir(), "query.sql")
        && isUnedited(consumerDir(), "store.sql")) {
      write("query.test.yaml", consumerDir().resolve("query.test.yaml"));
    }
  }

  private boolean isUnedited(Path folder, String template) {
    Path file = folder.resolve(template);
    // The query's start date depends on the day on which the file was written.
    String date = "\\d{4}-\\d\\d-\\d\\d";
    return Files.exists(file)
        && TopicFile.read(file).replaceAll(date, "").equals(read(template).replaceAll(date, ""));
  }

  private String read(String template) {
    return fill(SqlResources.read("io/twinbox/dev/templates/" + template));
  }

  void write(String template, Path file) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Files.createDirectories(file.getParent());
    Files.writeString(file, read(template));
    reported.add(file);
    out.println("Created " + file.normalize());
  }

  void changed(Path file) {
    if (reported.add(file)) {
      out.println("Changed " + file.normalize());
    }
  }

  String fill(String text) {
    Map<String, String> values =
        Map.ofEntries(
            entry("SCHEMA", SCHEMA),
            entry("URL", SettingNames.variable(topic + "." + consumer + ".provider.url")),
            entry("FOLDER", pathInRepository().replace("'", "''")),
            entry("START", (from == null ? LocalDate.now(ZoneOffset.UTC) : from).toString()),
            entry("TOPIC", topic),
            entry("CONSUMER", String.valueOf(consumer)),
            entry("SOURCE", "shop." + sqlName(topic)),
            entry("TABLE", sqlName(consumer + "_" + topic)),
            entry("NAME", consumer == null ? topic : prefix(topic + "-" + consumer)),
            entry("DEPLOY", Folders.name(new SharedFiles(project).deployDir())));
    return TOKEN
        .matcher(text)
        .replaceAll(token -> Matcher.quoteReplacement(values.get(token.group(1))));
  }

  /** Shortens a consumer's name to fit as the prefix of its workloads and service accounts. */
  static String prefix(String name) {
    return name.length() <= MAX_PREFIX_LENGTH
        ? name
        : "%s%04x".formatted(name.substring(0, MAX_PREFIX_LENGTH - 4), name.hashCode() & 0xffff);
  }

  private static String sqlName(String name) {
    return name.toLowerCase(Locale.ROOT).replace('-', '_');
  }
}
