package io.twinbox.check;

import io.twinbox.config.SettingNames;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.camel.component.http.HttpEndpoint;
import org.apache.camel.component.http.HttpEndpointUriFactory;
import org.apache.camel.model.ProcessorDefinition;

/**
 * An option of a request is misspelt or incomplete, so Camel would ignore it or send it to the
 * service.
 *
 * <pre>{@code
 * refused call: to: https://pay.example/charges?okStatusCodeRang=200-299
 * accepted call: to: https://pay.example/charges?okStatusCodeRange=200-299
 * }</pre>
 */
final class UnknownOption implements Rule {

  /** Matches the beginnings of the options for credentials, proxies and final statuses. */
  private static final String LIKE_AN_OPTION = "(?i)(o?auth(?!or)|proxy|ssl|finalStatus)[a-z0-9]*";

  private static final Pattern NAME = Pattern.compile("(?:^|&)([\\w.-]+)=");

  private static final List<List<String>> TOGETHER =
      List.of(
          List.of("proxyHost", "proxyPort"),
          List.of("oauth2TokenEndpoint", "oauth2ClientId", "oauth2ClientSecret"));

  @Override
  public void steps(LoadedSteps loaded, Report report) {
    for (ProcessorDefinition<?> step : loaded.steps()) {
      String uri = Steps.resolve(Steps.uri(step), loaded.camel());
      if (uri.startsWith("http")
          && !report.hasMistakeAt(step)
          && loaded.camel().getEndpoint(Steps.uri(step)) instanceof HttpEndpoint endpoint) {
        check(uri, endpoint, report.at(step));
      }
    }
  }

  private static void check(String uri, HttpEndpoint endpoint, Report.Place place) {
    NAME.matcher(Objects.toString(endpoint.getHttpUri().getRawQuery(), ""))
        .results()
        .map(name -> name.group(1))
        .filter(name -> name.matches(LIKE_AN_OPTION) || isMisspelt(name))
        .forEach(name ->
            place.add(
                "`%s` is not an option, so its value would be sent to the service in the URL"
                    .formatted(name),
                "Correct its name (docs/write-a-request.md#set-options). If the service expects it in the URL, set the query string in the header CamelHttpQuery."));
    TOGETHER.stream()
        .filter(names ->
            names.stream().anyMatch(uri::contains) && !names.stream().allMatch(uri::contains))
        .forEach(names ->
            place.add(
                "the options %s work only together".formatted(String.join(" and ", names)),
                "Add what is missing."));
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
