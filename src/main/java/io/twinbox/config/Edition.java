package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The rules that a folder has opted into with twinbox.edition. Since 0.7, a setting that can cost
 * money has no default. Since 0.9, several mistakes that would be silent fail. A folder of an
 * earlier edition behaves as before, and gets notes.
 */
public final class Edition {

  public static final String SETTING = "twinbox.edition";

  public static final String V0_7 = "0.7";
  public static final String V0_9 = "0.9";

  /** Only the local run has this setting, which is the address of its stand-in. */
  public static final String STAND_IN = "local-run.stand-in";

  public static final String ALLOWED_HOSTS = "local-run.allowed-hosts";

  /** The one setting that consumers of different services all have. */
  public static final String PROVIDER = "provider.url";

  /**
   * The source with the variables that serve gives to one folder. Spring reads a source's names as
   * variables only if its name has this ending.
   */
  public static final String OWN_VARIABLES = "own-systemEnvironment";

  private Edition() {}

  /** Whether {@link #ownVariable} overrides a setting, as it does in serve. */
  public static boolean hasOwnVariables(Environment settings) {
    return ((ConfigurableEnvironment) settings).getPropertySources().contains(OWN_VARIABLES);
  }

  /** Whether an edition's rules apply. No variable or option lowers a folder's 0.9. */
  public static boolean includes(Environment settings, String edition) {
    return List.of(edition, V0_9).contains(settings.getProperty(SETTING, ""))
        || TopicSettings.inFiles(settings, SETTING).equals(Optional.of(V0_9));
  }

  /** Whether a missing setting stops the process. In the local run, nothing costs money. */
  public static boolean requiresSettings(Environment settings) {
    return includes(settings, V0_7) && !settings.containsProperty(STAND_IN);
  }

  /** Says what edition 0.9 would change for the folder's call and its query. */
  public static Stream<Finding> changes(Environment settings) {
    Path dir = TopicSettings.folder(settings);
    boolean hasLimit = Folders.hasQuery(dir) && isSet(settings, "twinbox.produce.max-events");
    return Stream.of(
            Folders.hasCall(dir) ? "a request with a missing field is not sent" : "",
            Folders.hasCall(dir) ? "the local run calls nothing outside this machine" : "",
            hasLimit ? "twinbox.produce.max-events also limits a backfill" : "")
        .filter(change -> !change.isEmpty() && !includes(settings, V0_9))
        .map(
            change -> note(settings, "With twinbox.edition=0.9, " + change, "See docs/upgrade.md."))
        .map(Finding::asNoteInEveryEdition);
  }

  /** Reports a query for which nobody has chosen where it starts. */
  public static Optional<Finding> missingStart(Environment settings) {
    return unlessSet(
        Folders.hasQuery(TopicSettings.folder(settings)),
        settings,
        "The first run of produce would send every row that the table has ever had",
        "Set twinbox.produce.from to the time of the first row that should become an event, such as 2026-01-01T00:00:00Z. If produce has run already, keep the default, 1970-01-01T00:00:00Z: a later time can skip rows that it has not read yet.",
        "twinbox.produce.from",
        "twinbox.produce.first-watermark");
  }

  /** Reports a call for which nobody has said whether it is safe to repeat. */
  public static Optional<Finding> missingRepeatCall(Environment settings) {
    return unlessSet(
        Folders.hasCall(TopicSettings.folder(settings)),
        settings,
        "If the service does not remember idempotency keys, a repeated call would be made twice",
        "Set twinbox.consume.repeat-call to a shorter time than the service remembers idempotency keys, such as 23h for Stripe. Set it to 0s for a service without idempotency keys, such as most mail services.",
        "twinbox.consume.repeat-call");
  }

  /** Reports a provider.url that is not what the folder's own file says. */
  public static Optional<Finding> sharedProvider(Environment settings) {
    Optional<String> own =
        TopicSettings.inFile(settings, PROVIDER).map(settings::resolvePlaceholders);
    if (own.equals(values(settings, PROVIDER).stream().findFirst())
        || (hasOwnVariables(settings)
            && settings.containsProperty(ownVariable(settings, PROVIDER)))) {
      return Optional.empty();
    }
    return Optional.of(
        note(
            settings,
            "This consumer gets its service's address from PROVIDER_URL. Other consumers may share that variable, so this consumer could send its secret to the wrong service",
            "Unset that variable, and set provider.url here. If the address differs between environments, give this consumer its own variable: provider.url=${%s:https://...}"
                .formatted(ownVariable(settings, PROVIDER))));
  }

  /** Returns a name for a variable that only this folder uses, such as ORDERS_MAIL_PROVIDER_URL. */
  public static String ownVariable(Environment settings, String setting) {
    String consumer = settings.getProperty("twinbox.consumer", "");
    String owner = consumer.isEmpty() ? Folders.name(TopicSettings.folder(settings)) : consumer;
    return SettingNames.variable(owner + "." + setting);
  }

  private static Optional<Finding> unlessSet(
      boolean isNeeded, Environment settings, String problem, String remedy, String... names) {
    return isNeeded && Stream.of(names).noneMatch(name -> isSet(settings, name))
        ? Optional.of(note(settings, problem, remedy))
        : Optional.empty();
  }

  private static Finding note(Environment settings, String problem, String remedy) {
    Path file = TopicSettings.folder(settings).resolve(PropertiesFileCheck.FILE);
    return new Finding(file.toString(), 1, problem, remedy).asNote();
  }

  /** Whether the setting has a value from another source than application.properties. */
  public static boolean isSet(Environment settings, String setting) {
    List<String> values = values(settings, setting);
    return values.size() > (SettingNames.hasDefault(setting) ? 1 : 0) && !values.get(0).isEmpty();
  }

  /** Returns each source's value, the effective one first. A variable that is not set stays. */
  private static List<String> values(Environment settings, String setting) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(setting);
    return StreamSupport.stream(ConfigurationPropertySources.get(settings).spliterator(), false)
        .flatMap(source -> Stream.ofNullable(source.getConfigurationProperty(name)))
        .map(property -> settings.resolvePlaceholders(property.getValue().toString()))
        .toList();
  }
}
