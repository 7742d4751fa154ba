package io.twinbox.route;

import static io.twinbox.errors.StartupException.require;

import io.twinbox.config.SecretNames;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.expression.Names;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.spi.SimpleFunction;

/** Refuses an expression of an added step unless it only reads. */
final class AddedExpressions {

  static final String ATTRIBUTE_OF_EVENT =
      "Set an attribute that depends on the event in query.sql, or with outbox_put.";

  /** Matches the start of a function, with the type to which it may convert its result. */
  private static final String START = Names.START + "(?:(?:int|integer|long|boolean|string):)?+";

  /** The values that have methods. Twinbox's other variables may be used up by reading them. */
  private static final String VALUE =
      """
      (?: body | (?:mandatoryB|b)odyAs\\([\\w.\\[\\]]+\\) | convertTo\\((?:FUNCTION|[^{}()])*+\\)
        | (?:in\\.)?headers?(?:[.:][\\w-]+)? | headerAs\\([^(){}]*\\)
        | variable[.:](?:VARIABLE) | variableAs\\((?:VARIABLE),[\\w.\\s]+\\)
        | exchangeProperty[.:](?:PROPERTY|Camel(?!\\w*(?:Endpoint|Exception))\\w+) )
      (?: \\??\\[['"]?[\\w.-]+['"]?]
        | \\??\\.(?:size|length|isEmpty|empty|contains(?:Key)?|(?:starts|ends)With|equals(?:IgnoreCase)?|get(?=\\([^)])
            |substring|trim|strip|to(?:String|UpperCase|LowerCase)|class\\.(?:name|simpleName))(?:\\([^(){}]*\\))? )*+\
      """;

  /** The functions that write, run other code or print the whole message, or that VALUE covers. */
  private static final String DENIED =
      """
      set[A-Z]\\w* | (?:list|map)(?:Add|Remove) | clearAttachments | a2a | bean | function | ref | type | load | xpath
      | camelContext | exchange | logExchange | message | messageAs | messageHistory | env | sysenv | sys
      | \\w*[bB]odyAs | convertTo | headerAs | variables? | variableAs | exchangeProperty(?:As)?
      | int | integer | long | boolean | string | headers? | body | exception\
      """;

  /** Matches the start of a function, unless it only reads. Nested ones are matched separately. */
  private static final String MAY_WRITE =
      """
      (?x) ^\\s*resource: | \\$init\\{ | }\\s*\\??~> | START (?! (?:
        VALUE }
        | (?:VALUE|FUNCTION) \\s (?:FUNCTION|[^?{}])*+ \\? (?:\\s (?:'[^'{}]*'|VALUE|FUNCTION|null) (?:\\s:)?){2} }
        | (?: (?:env|sysenv|sys)[.:][^${}?]* | (?:date:now|properties)[^$}]* | exception(?:\\.message|\\.stack[tT]race)?
            | exchangeProperty\\.CamelExceptionCaught | camelContext\\.(?:name|version) | messageHistory\\(false\\) ) }
        | (?!(?:DENIED)(?![\\w-])) [\\w-]+ (?: } | :[^$}?]*} | \\( ) )) [^}]*}?\
      """;

  private static final Pattern ENVIRONMENT =
      Pattern.compile(START + "(?:env|sysenv|sys)[.:]([^:}]*)");
  private static final Pattern MAY_HAVE_PASSWORD =
      Pattern.compile("(?i)(database|datasource|db)[._-]ur[il]|application[._-]json|java.*opt");
  private static final Pattern HEADER =
      Pattern.compile(START + "(?:in\\.)?header(?:s|As)?[.:\\[(]['\"]?([\\w-]+)");

  private final CamelContext camel;
  private final EditableRoute route;
  private final List<String> names;
  private final Pattern mayWrite;

  /** Takes the names that the added steps set, such as "variable.start" or "header.region". */
  AddedExpressions(CamelContext camel, EditableRoute route, List<String> names) {
    this.camel = camel;
    this.route = route;
    this.names = names;
    String ofJars =
        camel.getRegistry().findByType(SimpleFunction.class).stream()
            .map(function -> "|" + Pattern.quote(function.getName()))
            .collect(Collectors.joining());
    mayWrite =
        Pattern.compile(
            MAY_WRITE
                .replace("VALUE", VALUE)
                .replace("FUNCTION", Names.FUNCTION)
                .replace("START", START)
                .replace("DENIED", DENIED + "%1$s")
                .replace("VARIABLE", "response|run%2$s")
                .replace("PROPERTY", "(?!)%3$s")
                .formatted(ofJars, own("variable."), own("exchangeProperty.")));
  }

  private String own(String kind) {
    return names.stream()
        .filter(name -> name.startsWith(kind))
        .map(name -> "|" + Pattern.quote(name.substring(kind.length())))
        .collect(Collectors.joining());
  }

  void requireReadOnly(ProcessorDefinition<?> step, String expression) {
    String text = camel.resolvePropertyPlaceholders(expression);
    for (MatchResult header : HEADER.matcher(text).results().toList()) {
      require(
          route.routeSet.equals("consume")
              || header.group(1).matches("Camel\\w+")
              || names.contains("header." + header.group(1)),
          step,
          "this route handles many events at once, so its headers are not an event's attributes",
          ATTRIBUTE_OF_EVENT + " For your own values, use `setVariable`.");
    }
    for (MatchResult variable : ENVIRONMENT.matcher(text).results().toList()) {
      require(
          !SecretNames.isHidden(variable.group(1))
              && !MAY_HAVE_PASSWORD.matcher(variable.group(1)).find(),
          step,
          "by its name, `%s` is a secret or contains one, which an added step could show"
              .formatted(variable.group(1)),
          "If it is no secret, read it under another name.");
    }
    Optional<MatchResult> use = mayWrite.matcher(text).results().findFirst();
    if (use.isPresent()) {
      throw new StartupException(
          Finding.at(
              step,
              "`%s` is not available in an added step".formatted(use.get().group()),
              "Read a header, a setting, ${exception.message}, or a variable or property that this file sets. Instead of a method, use a function such as ${replace(a,b,${header.type})}. Compute anything else in SQL or in the handler (docs/edit-built-in-routes.md#what-you-can-add)."));
    }
  }
}
