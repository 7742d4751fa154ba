package io.twinbox.route;

import io.twinbox.config.SettingNames;
import io.twinbox.errors.Finding;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.LineNumberAware;
import org.apache.camel.component.http.HttpEndpoint;
import org.apache.camel.component.http.HttpEndpointUriFactory;

/** Finds options of an HTTP step that Camel would silently ignore or send to the service. */
final class HttpOptionCheck {

  /** Matches the beginnings of the options for credentials, proxies and final statuses. */
  private static final String LIKE_AN_OPTION = "(?i)(o?auth(?!or)|proxy|ssl|finalStatus)[a-z0-9]*";

  private static final Pattern NAME = Pattern.compile("(?:^|&)([\\w.-]+)=");

  private static final List<List<String>> TOGETHER =
      List.of(
          List.of("proxyHost", "proxyPort"),
          List.of("oauth2TokenEndpoint", "oauth2ClientId", "oauth2ClientSecret"));

  private HttpOptionCheck() {}

  static List<Finding> check(LineNumberAware step, String uri, HttpEndpoint endpoint) {
    Stream<Finding> unknown =
        NAME.matcher(Objects.toString(endpoint.getHttpUri().getRawQuery(), ""))
            .results()
            .map(name -> name.group(1))
            .filter(name -> name.matches(LIKE_AN_OPTION) || isMisspelt(name))
            .map(name ->
                Finding.at(
                    step,
                    "`%s` is not an option, so its value would be sent to the service in the URL"
                        .formatted(name),
                    "Correct its name (docs/write-a-request.md#set-options). If the service expects it in the URL, set the query string in the header CamelHttpQuery."));
    Stream<Finding> incomplete =
        TOGETHER.stream()
            .filter(names ->
                names.stream().anyMatch(uri::contains) && !names.stream().allMatch(uri::contains))
            .map(names ->
                Finding.at(
                    step,
                    "the options %s work only together".formatted(String.join(" and ", names)),
                    "Add what is missing."));
    return Stream.concat(unknown, incomplete).toList();
  }

  private static String plain(String name) {
    return name.replaceAll("[_.-]", "").toLowerCase(Locale.ROOT);
  }

  /** Short names are left out, because a service's own parameters often resemble them. */
  private static boolean isMisspelt(String name) {
    // A name such as user_agent belongs to the service, unless it resembles a credential's option.
    return name.length() > 8
        && (name.matches("\\p{Alnum}+") || plain(name).matches(LIKE_AN_OPTION))
        && new HttpEndpointUriFactory()
            .propertyNames().stream()
                .anyMatch(option -> SettingNames.distance(plain(name), plain(option)) <= 2);
  }
}
