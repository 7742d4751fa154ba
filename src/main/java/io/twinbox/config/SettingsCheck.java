package io.twinbox.config;

import com.google.auth.oauth2.GoogleCredentials;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Names every setting that is missing, misspelt or unusable before anything starts. Ranges are
 * checked by the records that hold the settings.
 */
public final class SettingsCheck {

  private static final List<String> ROUTE_SETS =
      List.of("produce", "receive", "dispatch", "consume", "maintain");

  /** Matches the settings that decide which database and which events a command acts on. */
  private static final String SELECTING =
      "(topic|subscription|spring|google)\\..*|twinbox\\.(source|consumer|consume\\.key.*|produce\\.from|dispatch\\.topic|reconcile\\.(inbox|consumer).*)";

  private static final String EDITION = "twinbox.edition";

  private static final String CHOICE =
      "Set it to one or more of produce, receive, dispatch, consume, maintain.";

  /** Variables that Kubernetes adds for a service whose name begins with twinbox. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_.*)?)?)");

  /** Without a login before the host, which the driver would show in its errors. */
  private static final Pattern JDBC_URL =
      Pattern.compile(
          "jdbc:postgresql:(//HOST?(,HOST)*/)?[^/@?]+(\\?.*)?"
              .replace("HOST", "(([\\w.-]+|\\[[\\da-fA-F:]+])(:\\d{1,5})?)"),
          Pattern.DOTALL);

  private final Environment environment;

  public SettingsCheck(Environment environment) {
    this.environment = environment;
  }

  /** Finds mistakes in the settings that a process gets from its deployment. */
  public List<Finding> ofProcess() {
    List<Finding> findings = new ArrayList<>();
    List<String> routeSets = TwinboxProperties.routeSets(environment);
    if (routeSets.isEmpty() && !"only".equals(setting("twinbox.migrations"))) {
      findings.add(new Finding("TWINBOX_ROUTES is not set", CHOICE));
    }
    for (String set : routeSets) {
      if (!ROUTE_SETS.contains(set)) {
        findings.add(
            new Finding("Unknown route set `%s` in TWINBOX_ROUTES".formatted(set), CHOICE));
      }
    }
    if (routeSets.contains("produce")
        && routeSets.size() > 1
        && setting("twinbox.produce.interval").isBlank()) {
      findings.add(
          new Finding(
              "TWINBOX_ROUTES combines produce with other route sets, but without an interval"
                  + " produce runs once and stops the process",
              "Set TWINBOX_PRODUCE_INTERVAL, such as 15m, or run produce in a separate process."));
    }
    // Reading a setting fails if it refers to a variable that is not set.
    RequiredSettings.of(environment, routeSets).forEach(this::setting);
    if (routeSets.contains("produce")) {
      setting(Schedule.SETTING);
    }
    boolean usesGoogle =
        routeSets.stream().anyMatch(set -> set.matches("produce|dispatch|consume"));
    List<String> missing =
        Stream.of("spring.datasource.url", "google.cloud.project")
            .limit(usesGoogle ? 2 : 1)
            .filter(name -> setting(name).isBlank())
            .toList();
    if (!missing.isEmpty()) {
      findings.add(
          new Finding(
              missing.stream()
                  .map(SettingNames::variable)
                  .collect(Collectors.joining(", ", "Required settings are missing: ", "")),
              "Set them in the environment, or in topic.properties as %s."
                  .formatted(String.join(", ", missing))));
    }
    if (!Files.isDirectory(Path.of(setting("twinbox.topic-dir")))) {
      findings.add(
          new Finding(
              "The topic's folder `%s` does not exist".formatted(setting("twinbox.topic-dir")),
              "Set TWINBOX_TOPIC_DIR to a folder such as topics/invoices."));
    }
    checkUrl("spring.datasource.url", setting("spring.datasource.url")).ifPresent(findings::add);
    return findings;
  }

  private String setting(String name) {
    try {
      return environment.getProperty(name, "");
    } catch (PlaceholderResolutionException e) {
      // Without the value, which may be a password.
      throw new StartupException(
          "%s refers to `%s`, which is not set"
              .formatted(
                  SettingNames.variable(name),
                  e.getMessage().replaceFirst("(?s).*?placeholder '([^']*)'.*", "$1")),
          "Set it, or write the value itself.");
    }
  }

  /** The URL may carry a password, and the driver shows whole what it cannot read. */
  public static Optional<Finding> checkUrl(String setting, String url) {
    return url.isBlank()
            || (JDBC_URL.matcher(url).matches() && Driver.parseURL(url, new Properties()) != null)
        ? Optional.empty()
        : Optional.of(
            new Finding(
                SettingNames.variable(setting) + " is not a valid PostgreSQL URL",
                "Write jdbc:postgresql://HOST:5432/DATABASE, without user and password."));
  }

  /** Google's clients would try for minutes, while the process looks alive. */
  public void requireCredentials(List<String> routeSets) {
    boolean pubSub = routeSets.contains("dispatch") || routeSets.contains("consume");
    if (pubSub && setting("pubsub.emulator.host").isBlank()
        || routeSets.contains("produce") && setting("bigquery.emulator.host").isBlank()) {
      try {
        GoogleCredentials.getApplicationDefault();
      } catch (IOException e) {
        throw new StartupException(
            "No Google credentials were found",
            "On GKE, bind the pod's service account; elsewhere, set"
                + " GOOGLE_APPLICATION_CREDENTIALS to a key file.");
      }
    }
  }

  /** Refuses a topic.properties with mistakes. */
  public static void requireValidFile(Environment environment) {
    StartupException.throwIfAny(ofFile(environment));
  }

  /** Refuses only the mistakes with which a command could act on other events than are meant. */
  public static void requireValidNames(Environment environment) {
    StartupException.throwIfAny(
        PropertiesFileCheck.check(TopicSettings.folder(environment), SELECTING));
  }

  private static List<Finding> ofFile(Environment environment) {
    Path dir = TopicSettings.folder(environment);
    List<Finding> findings = new ArrayList<>(PropertiesFileCheck.check(dir, ".*"));
    String edition = environment.resolvePlaceholders("${%s:}".formatted(EDITION)).strip();
    if (!edition.matches("(0\\.10)?")) {
      String problem = "is %s, but there are no editions any more".formatted(edition);
      String remedy = "Remove it, and follow the steps in docs/upgrade.md#from-an-older-edition.";
      findings.add(
          TopicSettings.isSetOutsideFiles(environment, EDITION)
              ? new Finding("TWINBOX_EDITION " + problem, remedy)
              : PropertiesFileCheck.finding(dir, EDITION, EDITION + " " + problem, remedy));
    }
    return findings;
  }

  /** Finds names and values, in the topic's file and elsewhere, that are not what they seem. */
  public static List<Finding> check(ConfigurableEnvironment environment) {
    List<Finding> findings = ofFile(environment);
    Set<String> texts = new HashSet<>(HiddenCharacterCheck.names());
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
        continue;
      }
      if (source instanceof EnumerablePropertySource<?> settings) {
        for (String name : settings.getPropertyNames()) {
          if (OriginLookup.getOrigin(settings, name) instanceof TextResourceOrigin text) {
            String file = text.getResource().getFilename();
            if (!PropertiesFileCheck.FILE.equals(file)) {
              SettingNames.findUnknown(file, text.getLocation().getLine() + 1, name)
                  .ifPresent(findings::add);
            }
          } else if (!SERVICE_LINK.matcher(name).matches()) {
            SettingNames.findUnknown("", 0, name)
                .filter(unknown -> !name.matches("[A-Z\\d_]+") || SettingNames.isNearSetting(name))
                .ifPresent(findings::add);
          }
        }
      }
      // The first source that has a setting wins.
      texts.removeIf(name -> {
        Object value = source.getProperty(name);
        if (value != null
            && !(OriginLookup.getOrigin(source, name) instanceof TextResourceOrigin)) {
          HiddenCharacterCheck.check(name, value.toString()).ifPresent(findings::add);
        }
        return value != null;
      });
    }
    if (!TopicSettings.lacks(environment, Schedule.SETTING)) {
      try {
        Schedule.of(environment);
      } catch (StartupException e) {
        e.findings()
            .forEach(
                it -> findings.add(at(environment, Schedule.SETTING, it.problem(), it.remedy())));
      }
    }
    return findings;
  }

  /** Finds a name of a topic or a subscription that Pub/Sub would refuse. */
  public static Optional<Finding> checkPubSubName(Environment environment, String name) {
    return TopicSettings.lacks(environment, name)
            || environment.getRequiredProperty(name).matches("(?!goog)[A-Za-z][\\w.~+%-]{2,254}")
        ? Optional.empty()
        : Optional.of(
            at(
                environment,
                name,
                "`%s` is not a name that Pub/Sub accepts".formatted(environment.getProperty(name)),
                "Use 3 to 255 letters, digits and hyphens. Begin with a letter, but not with goog."));
  }

  /**
   * Returns a mistake in a setting's value, with its line if that value is in the folder's file.
   */
  private static Finding at(Environment environment, String name, String problem, String remedy) {
    return TopicSettings.isSetOutsideFiles(environment, name)
        ? new Finding(problem, remedy)
        : PropertiesFileCheck.finding(TopicSettings.folder(environment), name, problem, remedy);
  }
}
