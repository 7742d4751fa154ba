package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import java.util.Optional;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Environment variables that are for one folder only, such as MAIL_PROVIDER_URL. */
public final class OwnVariables {

  public static final String PROVIDER = "provider.url";

  /**
   * The name of the property source in which `serve` gives a folder its variables. Spring maps
   * names like A_B to a.b only if the source's name ends in "-systemEnvironment".
   */
  public static final String SOURCE = "own-systemEnvironment";

  private OwnVariables() {}

  /** Returns whether such variables override the folder's settings, as they do under `serve`. */
  public static boolean areRead(Environment settings) {
    return ((ConfigurableEnvironment) settings).getPropertySources().contains(SOURCE);
  }

  /** Returns the folder's variable for a setting, such as ORDERS_MAIL_PROVIDER_URL. */
  public static String name(Environment settings, String setting) {
    String consumer = settings.resolvePlaceholders("${twinbox.consumer:}");
    String owner = consumer.isEmpty() ? Folders.name(TopicSettings.folder(settings)) : consumer;
    return SettingNames.variable(owner + "." + setting);
  }

  /** Finds a consumer that uses the variable PROVIDER_URL, which may be meant for another one. */
  public static Optional<Finding> sharedProvider(Environment settings) {
    Optional<String> own =
        TopicSettings.inFile(settings, PROVIDER).map(settings::resolvePlaceholders);
    if (StandIn.isLocalRun(settings)
        || own.equals(TopicSettings.values(settings, PROVIDER).stream().findFirst())
        || (areRead(settings) && settings.containsProperty(name(settings, PROVIDER)))) {
      return Optional.empty();
    }
    return Optional.of(
        PropertiesFileCheck.finding(
            TopicSettings.folder(settings),
            PROVIDER,
            "This consumer gets its service's address from PROVIDER_URL. Other consumers may share that variable, so this consumer could send its secret to the wrong service",
            "Unset that variable, and set provider.url here. If the address differs between environments, give this consumer its own variable: provider.url=${%s:https://...}"
                .formatted(name(settings, PROVIDER))));
  }
}
