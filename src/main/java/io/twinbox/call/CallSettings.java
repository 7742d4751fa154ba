package io.twinbox.call;

import io.twinbox.config.SettingNames;
import io.twinbox.config.SettingUse;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * Finds the settings that a consumer's call reads. A change to any of them could send a repeated
 * request to a different external service or account.
 */
public final class CallSettings {

  /** A setting that a call reads, through Spring or directly from the process's environment. */
  public record Use(String name, boolean isOfProcess) {}

  private static final Pattern SSL_BUNDLE = Pattern.compile("sslBundle=([\\w.-]+)");

  /** Left out when detecting changed call settings, because they can differ from pod to pod. */
  private static final Pattern IGNORED = Pattern.compile("twinbox\\..*|(?i:HOSTNAME|POD.NAME)");

  private final CamelContext camel;
  private final ConfigurableEnvironment environment;
  private final SortedMap<String, String> values = new TreeMap<>();

  private CallSettings(CamelContext camel, ConfigurableEnvironment environment) {
    this.camel = camel;
    this.environment = environment;
  }

  static SortedMap<String, String> of(ConsumerFolder folder, ConfigurableEnvironment environment) {
    CallSettings settings = new CallSettings(folder.camel(), environment);
    texts(folder).forEach(settings::addFrom);
    return settings.values;
  }

  private static Stream<String> texts(ConsumerFolder folder) {
    return Stream.concat(
        folder.callRoutes().stream().map(RouteVersion::stepsOf), folder.otherCallTexts().stream());
  }

  /** Returns the settings and SSL bundles that a consumer's call reads, without starting it. */
  public static List<Use> usesOfCall(ConfigurableEnvironment environment) {
    Path dir = TopicSettings.folder(environment);
    DataSource none = new PGSimpleDataSource();
    ConsumerFolder folder = new ConsumerFolder(TopicCamel.create(environment, none), dir);
    try {
      folder.standInForSecrets();
      folder.read(none, null);
    } catch (StartupException e) {
      // Ignore errors in the consumer's routes here. They are reported when the consumer starts.
    }
    String text =
        folder.callRoutes().isEmpty()
            ? TopicFile.beginning(dir.resolve("call.camel.yaml"))
            : texts(folder).collect(Collectors.joining("\n"));
    folder.camel().stop();
    List<Use> uses = new ArrayList<>(usesIn(text, environment));
    // If the SSL bundle's name is itself a placeholder, include the settings of every bundle.
    Stream.concat(
            SSL_BUNDLE.matcher(text).results().map(use -> use.group(1) + "."),
            text.contains("sslBundle={{") ? Stream.of("") : Stream.empty())
        .flatMap(bundle ->
            Stream.of("pem", "jks").map(kind -> "spring.ssl.bundle.%s.%s".formatted(kind, bundle)))
        .flatMap(prefix -> namesBeginningWith(prefix, environment).stream())
        .forEach(name -> uses.add(new Use(name, false)));
    return uses;
  }

  public static List<Use> usesIn(String text, ConfigurableEnvironment environment) {
    List<Use> uses = new ArrayList<>();
    for (SettingUse use : SettingUse.in(text)) {
      (use.isComputed() ? namesBeginningWith(use.name(), environment) : List.of(use.name()))
          .stream()
              .filter(name -> !IGNORED.matcher(name).matches())
              .forEach(name -> uses.add(new Use(name, use.isOfProcess())));
    }
    return uses;
  }

  private void addFrom(String text) {
    usesIn(text, environment).forEach(use -> add(use.name));
    SSL_BUNDLE.matcher(text).results().forEach(use -> addClientCertificate(use.group(1)));
  }

  private void add(String name) {
    camel
        .getPropertiesComponent()
        .resolveProperty(name)
        .ifPresent(value -> values.put(SettingNames.variable(name), requireDecoded(name, value)));
  }

  /** Rejects a value that Java could not decode, because the service would get a corrupted one. */
  private static String requireDecoded(String name, String value) {
    if (value.contains("\uFFFD")) {
      throw new StartupException(
          "The value of %s has characters that Java could not decode".formatted(name),
          "Write it in UTF-8, and set a UTF-8 locale, such as LC_ALL=C.UTF-8.");
    }
    return value;
  }

  private static List<String> namesBeginningWith(
      String prefix, ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .flatMap(source ->
            source instanceof EnumerablePropertySource<?> known
                ? Stream.of(known.getPropertyNames())
                : Stream.empty())
        .filter(name -> SettingNames.variable(name).startsWith(SettingNames.variable(prefix)))
        .toList();
  }

  private void addClientCertificate(String bundle) {
    SslBundles bundles = camel.getRegistry().findSingleByType(SslBundles.class);
    if (bundles == null || !bundles.getBundleNames().contains(bundle)) {
      return;
    }
    KeyStore keys = bundles.getBundle(bundle).getStores().getKeyStore();
    try {
      for (String alias : keys == null ? List.<String>of() : Collections.list(keys.aliases())) {
        Certificate certificate = keys.getCertificate(alias);
        if (certificate != null) {
          values.merge(
              "sslBundle=" + bundle,
              HexFormat.of().formatHex(certificate.getEncoded()),
              String::concat);
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("The SSL bundle %s cannot be read".formatted(bundle), e);
    }
  }
}
