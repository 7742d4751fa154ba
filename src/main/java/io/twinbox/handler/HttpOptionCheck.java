package io.twinbox.handler;

import io.twinbox.errors.Finding;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.LineNumberAware;
import org.apache.camel.component.http.HttpEndpoint;

/** Finds options of an HTTP step that Camel would silently ignore or send to the service. */
final class HttpOptionCheck {

  private static final Pattern MEANT_AS_OPTION =
      Pattern.compile("(?i)(?:^|&)((?:o?auth(?!or)|proxy|ssl|finalStatus)[a-z0-9]*)=");

  private static final List<List<String>> TOGETHER =
      List.of(
          List.of("proxyHost", "proxyPort"),
          List.of("oauth2TokenEndpoint", "oauth2ClientId", "oauth2ClientSecret"));

  private HttpOptionCheck() {}

  static List<Finding> notes(LineNumberAware step, String uri, HttpEndpoint endpoint) {
    Stream<Finding> unknown =
        MEANT_AS_OPTION
            .matcher(Objects.toString(endpoint.getHttpUri().getRawQuery(), ""))
            .results()
            .map(
                name ->
                    Finding.at(
                        step,
                        "`%s` is not an option, so its value is sent to the service in the URL"
                            .formatted(name.group(1)),
                        "If you meant an option, correct its name (docs/connect-to-a-service.md)."));
    Stream<Finding> incomplete =
        TOGETHER.stream()
            .filter(
                names ->
                    names.stream().anyMatch(uri::contains)
                        && !names.stream().allMatch(uri::contains))
            .map(
                names ->
                    Finding.at(
                        step,
                        "the options %s work only together".formatted(String.join(" and ", names)),
                        "Add what is missing."));
    return Stream.concat(unknown, incomplete).map(Finding::asNoteInEveryEdition).toList();
  }
}
