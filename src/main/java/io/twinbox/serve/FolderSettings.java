package io.twinbox.serve;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.SettingNames;
import io.twinbox.config.SettingUse;
import io.twinbox.config.StandIn;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Folder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps the settings of topic and consumer folders separate when they run in one process. A
 * prefixed variable, such as MAIL_PROVIDER_KEY, sets PROVIDER_KEY only for the consumer "mail".
 */
final class FolderSettings {

  /**
   * Settings that each topic or consumer must set for itself. Sharing one value, such as a
   * subscription's name, would lose or duplicate events.
   */
  private static final List<String> NEVER_SHARED =
      List.of(
          "twinbox.routes",
          "topic.name",
          "twinbox.consumer",
          "subscription.name",
          "twinbox.source",
          "twinbox.receive.signature",
          "twinbox.receive.source",
          "twinbox.receive.key",
          "twinbox.dispatch.topic",
          "twinbox.consume.key",
          "twinbox.consume.key-attribute",
          "twinbox.consume.repeat-call");

  /**
   * Settings that decide which events are emitted, and how events and messages are identified. CLI
   * commands must see the same values as the running `serve` process.
   */
  private static final List<String> ABOUT_EVENTS =
      List.of(
          "topic.name",
          "subscription.name",
          "twinbox.consumer",
          "twinbox.source",
          "twinbox.consume.key",
          "twinbox.consume.key-attribute",
          "twinbox.receive.signature",
          "twinbox.receive.source",
          "twinbox.receive.key",
          "twinbox.produce.from",
          "twinbox.produce.max-events",
          "twinbox.produce.max-amount",
          "twinbox.produce.amount-field");

  /**
   * Settings that all topics and consumers in a process must share. There is only one console to
   * log in to, and nothing would publish the events that a handler emits in a second database.
   */
  private static final List<String> ALWAYS_SHARED =
      List.of(
          "spring.datasource.url",
          "twinbox.receive.port",
          "twinbox.receive.address",
          "twinbox.operate.viewers",
          "twinbox.operate.operators",
          "twinbox.operate.login-required");

  private final List<Folder> folders;
  private final Map<String, String> variables;
  private final Map<String, String> options;

  /** The start asks for each folder's settings several times, and they are slow to read. */
  private final Map<Folder, ConfigurableEnvironment> read = new HashMap<>();

  /**
   * Needs all folders, even excluded ones, to tell which folder an environment variable belongs to.
   * For example, ORDERS_MAIL_URL belongs to "orders/mail" if that exists, and not to "orders".
   */
  FolderSettings(List<Folder> folders, Map<String, String> variables, Map<String, String> options) {
    this.folders = folders;
    this.variables = variables;
    this.options = options;
  }

  /** Returns the folders that a variable such as MAIL_URL is for. The longest prefix wins. */
  List<Folder> owners(String variable) {
    String prefix =
        folders.stream()
            .map(Folder::prefix)
            .filter(variable::startsWith)
            .max(Comparator.comparingInt(String::length))
            .orElse("");
    return folders.stream().filter(folder -> folder.prefix().equals(prefix)).toList();
  }

  private ConfigurableEnvironment shared() {
    ConfigurableEnvironment environment = new StandardEnvironment();
    String system = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(system, new SystemEnvironmentPropertySource(system, new HashMap<>(variables)));
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("options", new HashMap<>(options)));
    return environment;
  }

  /** Returns the variables that are for this folder only, without their prefix. */
  Map<String, Object> ownVariables(Folder folder) {
    Map<String, Object> own = new HashMap<>();
    String prefix = folder.prefix();
    variables.forEach((name, value) -> {
      if (name.startsWith(prefix) && owners(name).contains(folder)) {
        own.put(name.substring(prefix.length()), value);
      }
    });
    return own;
  }

  /** Returns a folder's settings from environment variables and the command line only. */
  ConfigurableEnvironment withoutFiles(Folder folder) {
    ConfigurableEnvironment environment = shared();
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource(OwnVariables.SOURCE, ownVariables(folder)));
    return environment;
  }

  ConfigurableEnvironment of(Folder folder) {
    return read.computeIfAbsent(folder, it -> withFiles(withoutFiles(it), it.dir()));
  }

  private static ConfigurableEnvironment withFiles(Environment variables, Path dir) {
    return (ConfigurableEnvironment)
        TopicSettings.readAgain(variables, Map.of("twinbox.topic-dir", dir.toString()), Set.of());
  }

  /** Reports settings that are given to the whole process, but make sense for one folder only. */
  List<Finding> checkShared() {
    List<Finding> findings = new ArrayList<>();
    Environment shared = withFiles(shared(), folders.get(0).dir().resolve("no folder"));
    for (String name : NEVER_SHARED) {
      if (TopicSettings.isSet(shared, name)) {
        findings.add(
            new Finding(
                "%s is set, and would apply to every folder".formatted(SettingNames.variable(name)),
                name.equals("twinbox.routes")
                    ? "Unset it. To leave out route sets, use --without."
                    : "Unset it, and set %s in the folder's topic.properties.".formatted(name)));
      }
    }
    // The Docker image always sets TWINBOX_TOPIC_DIR. So report the variable as a mistake only if
    // the folder that it names has a topic.properties.
    String selected = shared().getProperty("twinbox.topic-dir");
    if (selected != null && Files.exists(Path.of(selected, PropertiesFileCheck.FILE))) {
      findings.add(
          new Finding(
              "TWINBOX_TOPIC_DIR selects one folder, but serve runs all of them",
              "Unset it. To leave out folders, use --without."));
    }
    if ("only".equals(shared.getProperty("twinbox.migrations"))) {
      findings.add(
          new Finding(
              "TWINBOX_MIGRATIONS=only would keep every folder from working",
              "Unset it. serve migrates the database when it starts."));
    }
    if (shared.containsProperty(StandIn.URL_FOR_SERVE)
        && !shared
            .getProperty(StandIn.DATABASE, "none")
            .equals(shared.resolvePlaceholders("${spring.datasource.url:}"))) {
      findings.add(
          new Finding(
              "LOCAL_RUN_SEND_REQUESTS_TO would book a stand-in's responses in a database that is not the local run's",
              "Unset it. If this database is only for rehearsals, set LOCAL_RUN_DATABASE to its URL."));
    }
    return findings;
  }

  List<Finding> checkOwn(Collection<Folder> running) {
    List<Finding> findings = new ArrayList<>();
    for (String variable : variables.keySet()) {
      List<Folder> owners = owners(variable);
      if (owners.size() > 1) {
        findings.add(
            new Finding(
                "%s could be meant for %s or for %s, which have the same prefix"
                    .formatted(variable, owners.get(0).dir(), owners.get(1).dir()),
                "Give the variable a name without that prefix, and refer to it in one folder's topic.properties, as in provider.key=${STRIPE_KEY}."));
      }
    }
    Folder first = running.iterator().next();
    Environment console = of(first);
    for (Folder folder : running) {
      Environment settings = of(folder);
      Environment ofCommands = withFiles(shared(), folder.dir());
      for (String name : readByCommands(folder)) {
        String reference = "${" + name + "}";
        if (!settings
            .resolvePlaceholders(reference)
            .equals(ofCommands.resolvePlaceholders(reference))) {
          findings.add(
              new Finding(
                  "A variable with a prefix changes %s of %s, but pods and some commands would not see that"
                      .formatted(name, folder.dir()),
                  "Write %s=${%s} in the folder's topic.properties."
                      .formatted(name, folder.prefix() + SettingNames.variable(name))));
        }
      }
      for (String name : ALWAYS_SHARED) {
        if (!Objects.equals(settings.getProperty(name), console.getProperty(name))) {
          findings.add(
              new Finding(
                  "%s and %s have different values of %s, but a service has one database, one console and one port for webhooks"
                      .formatted(first.dir(), folder.dir(), name),
                  "Set %s for the whole service, or divide the folders between two services with --without."
                      .formatted(SettingNames.variable(name))));
        }
      }
    }
    return findings;
  }

  private static Set<String> readByCommands(Folder folder) {
    Set<String> names = new LinkedHashSet<>(ABOUT_EVENTS);
    if (Folders.hasQuery(folder.dir())) {
      SettingUse.in(TopicFile.read(folder.dir().resolve("query.sql")))
          .forEach(use -> names.add(use.name()));
    }
    return names;
  }
}
