package io.twinbox.serve;

import io.twinbox.project.Folder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.env.Environment;

/** Describes what a process connects to, without the parts of a URL that can hold a secret. */
public final class StartLog {

  public static final String VERSION =
      "Twinbox "
          + Objects.toString(
              StartLog.class.getPackage().getImplementationVersion(), "(not packaged)");

  /** Does not match if an @ follows, because the seeming host could then be a part of a login. */
  private static final Pattern HOST =
      Pattern.compile("(?i)https?://(?:[^/?#]*@)?([\\w.:\\[\\]-]+)([/?#\\s][^@]*)?");

  private StartLog() {}

  /** Needs validated settings, in which the database's URL has no login before the host. */
  public static String versionAndDatabase(Environment settings) {
    return VERSION
        + " uses the database "
        + settings.getRequiredProperty("spring.datasource.url").split("[?&;]", 2)[0];
  }

  public static String routeSets(List<String> sets, Environment settings) {
    return sets.stream().map(set -> set + target(set, settings)).collect(Collectors.joining(", "));
  }

  private static String target(String set, Environment settings) {
    return switch (set) {
      case "receive" ->
          settings.resolvePlaceholders(
              " at /webhooks/${topic.name} on port ${twinbox.receive.port}");
      case "dispatch" -> " to the topic " + settings.getProperty("twinbox.dispatch.topic");
      case "consume" -> {
        Matcher url = HOST.matcher(settings.resolvePlaceholders("${provider.url:}"));
        boolean calls = Folder.of(settings).has("call.camel.yaml") && url.matches();
        yield " from the subscription "
            + settings.getProperty("subscription.name")
            + (calls ? " with calls to " + url.group(1) : "");
      }
      default -> "";
    };
  }
}
