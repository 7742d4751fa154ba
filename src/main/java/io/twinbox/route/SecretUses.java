package io.twinbox.route;

import io.twinbox.call.request.Assignments;
import io.twinbox.config.SecretValues.Value;
import io.twinbox.config.Secrets;
import io.twinbox.config.SettingUse;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.expression.ExprReader;
import io.twinbox.expression.Json;
import io.twinbox.expression.Xml;
import io.twinbox.route.camel.Steps;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Keeps Camel from parsing special characters in {@link Secrets} as route syntax. Passwords in HTTP
 * URIs are passed by reference. Other secrets are rejected if they would be misread.
 */
record SecretUses(CamelContext camel, ProcessorDefinition<?> step) {

  private static final Pattern PASSWORD =
      Pattern.compile(
          "([?&]\\s*(?:authPassword|authUsername|proxyAuthPassword|oauth2ClientSecret)=)(RAW[({])?\\{\\{((?:env:)?[\\w.-]+)}}[)}]?(?=\\s*(?:&|$))");

  private static final List<Place> IN_SIMPLE = List.of(Place.SIMPLE, Place.FUNCTION, Place.QUOTES);

  /**
   * A place where a secret can appear, such as a URI option or a JSON string. {@code before}
   * matches the text leading up to the secret, and {@code syntax} the special characters there.
   */
  private enum Place {
    URI(".*", "\\{\\{|}}|@@\\["),
    RAW(".*=RAW[({][^&]*", "\\)&|%25|\\$simple\\{|\\p{Cntrl}"),
    RAW_IN_BRACES(".*=RAW\\{[^&]*", "}&"),
    OPTION(".*[?&][^&=]*=(?!RAW[({])[^&]*", "[&+\\p{Cntrl}]|%\\p{XDigit}{2}|^RAW[({]"),
    PATH("[^?=]*/[^?=]*", "[?\\[\\]\\p{Cntrl}]|%\\p{XDigit}{2}|^/|&$"),
    FIELD("(.*[?&])?[^&=]*=[^&]*", "[&+]|%\\p{XDigit}{2}"),
    JSON_STRING("[^\"]*+(\"[^\"]*+\"[^\"]*+)*+\"[^\"]*+", "[\"\\\\]"),
    XML(".*", "<|&(?!#?\\w+;)|]]>"),
    SIMPLE(".*", "\\$(simple)?\\{|\\\\[nrt}]|\\\\\\\\$"),
    FUNCTION(".*", "[,'\"}]"),
    QUOTES(".*[\\s(=,]'", "'");

    private final String before;
    private final String syntax;

    Place(String before, String syntax) {
      this.before = before;
      this.syntax = syntax;
    }

    /**
     * Returns whether the value is already percent-encoded. In a URI option, %26 and %2B do not
     * count as encoded, because Camel decodes options twice.
     */
    boolean isEncoded(String value) {
      return Secrets.ENCODED.matcher(value).matches()
          && !(this == OPTION && value.matches(".*%2[6B].*"));
    }

    boolean changes(String textBefore, Value value) {
      // Check ordinary settings less strictly than secrets, because they may contain special
      // characters on purpose, such as the ? in a URL.
      return (value.isSecret() || this == URI || this == RAW)
          && Pattern.compile(syntax).matcher(value.text()).find()
          && !isEncoded(value.text())
          && textBefore.matches("(?s)" + before)
          && (this != FUNCTION || ExprReader.mask(textBefore + " ").endsWith(ExprReader.HIDDEN));
    }
  }

  /** Guards special characters in the URI's secrets. Call before placeholders are resolved. */
  void protectUri() {
    if (step instanceof ToDefinition to && to.getUri() != null) {
      to.setUri(protect(to.getUri()));
    } else if (step instanceof EnrichDefinition enrich && !Steps.text(enrich).isEmpty()) {
      enrich.getExpression().setExpression(protect(enrich.getExpression().getExpression()));
    }
  }

  private String protect(String written) {
    if (!Steps.name(written.split("\\?", 2)[0], camel).startsWith("http")) {
      check(written, List.of(Place.URI, Place.RAW, Place.QUOTES), List.of());
      return written;
    }
    String uri =
        PASSWORD
            .matcher(written)
            .replaceAll(use -> {
              String password = resolve(use.group(3));
              boolean isOpaque =
                  Secrets.of(camel).values.in(password).stream()
                          .anyMatch(value -> value.text().equals(password))
                      && (use.group(2) != null || !Place.OPTION.isEncoded(password));
              return isOpaque ? "$1" + Secrets.STAND_IN + "$3" : "$0";
            });
    check(
        uri,
        List.of(Place.URI, Place.RAW, Place.RAW_IN_BRACES, Place.OPTION, Place.PATH),
        List.of());
    return uri;
  }

  void checkTemplate(String text) {
    check(text, IN_SIMPLE, List.of());
  }

  void checkExpressions(RouteFile file) {
    for (ExpressionDefinition expression : Steps.expressions(step)) {
      check(
          Steps.text(expression),
          "simple".equals(expression.getLanguage()) ? IN_SIMPLE : List.of(),
          file == RouteFile.CALL ? placesInRequest(expression) : List.of());
    }
  }

  @SuppressWarnings("ReferenceEquality") // An equal expression in another step has another use.
  private List<Place> placesInRequest(ExpressionDefinition expression) {
    if (Steps.assignments(step).entrySet().stream()
        .anyMatch(
            set -> set.getValue() == expression && Assignments.urlFormat(set.getKey()) != null)) {
      return List.of(Place.PATH, Place.FIELD);
    }
    String text = Steps.text(expression);
    if (Steps.body(step).contains(expression) && text.matches("(?sU)[\\w.\\[\\]-]+=.*")) {
      return List.of(Place.FIELD);
    }
    return Json.begins(text)
        ? List.of(Place.JSON_STRING)
        : Xml.is(text) ? List.of(Place.XML) : List.of();
  }

  /**
   * Throws if a secret's special characters would be misread, such as a quote in a JSON string.
   *
   * @param inStep the syntax of the Camel step, which matters only for secrets written as {{name}}
   * @param inRequest the syntax of the request, which matters for all secrets
   */
  private void check(String text, List<Place> inStep, List<Place> inRequest) {
    for (SettingUse use : SettingUse.in(text).stream().filter(SettingUse::mayBeSecret).toList()) {
      List<Place> places = new ArrayList<>(inRequest);
      places.addAll(use.isPlaceholder() ? inStep : List.of());
      String resolved = resolve(use.property());
      for (Value value : Secrets.of(camel).values.in(resolved)) {
        String before =
            text.substring(0, use.start()) + resolved.substring(0, resolved.indexOf(value.text()));
        if (places.stream().anyMatch(place -> place.changes(before, value))) {
          throw new StartupException(
              Finding.at(
                  step,
                  "The value of %s has characters with a special meaning in this place, so it would not arrive as it is"
                      .formatted(use.property()),
                  "Write ${properties:%s} in a header, in `map` or as an SQL parameter (docs/write-a-request.md#special-characters-in-secrets)."
                      .formatted(use.name())));
        }
      }
    }
  }

  /** Returns the setting's value, or "" if the setting is missing, which other checks report. */
  private String resolve(String setting) {
    return camel.getPropertiesComponent().resolveProperty(setting).orElse("");
  }
}
