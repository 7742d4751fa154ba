package io.twinbox.handler;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.handler.camel.Steps;
import io.twinbox.pubsub.Messages;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.LoggingLevel;
import org.apache.camel.model.LogDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.SetVariableDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.CamelContextHelper;
import org.apache.camel.util.URISupport;

/** Refuses steps in a copy of a built-in route that could change what the original steps do. */
final class AddedStepCheck {

  static final String OTHER_WAYS =
      "To skip or change events, edit the handler or query.sql. For sizes, intervals and names, use a setting. Anything else needs your own build (docs/edit-built-in-routes.md).";
  static final String ALLOWED =
      "You can add `log`, `setVariable`, `to: micrometer:…`, `setHeader` in publish, and `to: sql:…` in apply, with `filter` or `choice` around them. "
          + OTHER_WAYS;

  /**
   * Matches the start of an expression, unless it is known only to read. A method call could change
   * anything.
   */
  private static final String MAY_WRITE =
      """
      (?x) ^\\s*resource: | \\$(?:simple)?\\{ (?!
        (?: body | bodyAs\\(String\\) | headers?(?:\\.[\\w-]+)? | variable\\.(?:%s) ) (?:\\[[\\w.-]+])* (?:\\.(?:size|length)(?:\\(\\))?)? }
        | (?: camelId | exchangeId | hostname | routeId | (?:date:now|properties)[^$}]* ) }
        | (?: iif | lowercase | minorUnits | optional | uppercase ) \\( ) [^}]*}?""";

  private static final String METER =
      "micrometer:/*(counter|summary|timer):(?!(?:twinbox|camel|jvm|process|hikaricp)[._])[\\w.]+";

  private final CamelContext camel;
  private final EditableRoute route;
  private final List<ProcessorDefinition<?>> steps;
  private final Pattern mayWrite;

  /** Takes all steps of the copy, and the names of the variables that the added ones set. */
  AddedStepCheck(
      CamelContext camel,
      EditableRoute route,
      List<ProcessorDefinition<?>> steps,
      List<String> variables) {
    this.camel = camel;
    this.route = route;
    this.steps = steps;
    mayWrite =
        Pattern.compile(
            MAY_WRITE.formatted(
                "response|run"
                    + variables.stream()
                        .map(name -> "|" + Pattern.quote(name))
                        .collect(Collectors.joining())));
  }

  static boolean isSql(ProcessorDefinition<?> step) {
    return step instanceof ToDefinition to && String.valueOf(to.getUri()).matches("(?s)sql[:?].*");
  }

  void check(ProcessorDefinition<?> step) throws URISyntaxException {
    Steps.expressions(step)
        .forEach(value -> requireReadOnly(step, Steps.asSimple(value).orElseThrow()));
    require(
        !Steps.assignments(step).containsValue(null),
        step,
        "this step has no value",
        "Add `constant` or `simple`.");
    if (step instanceof LogDefinition log) {
      requireReadOnly(step, log.getMessage());
      CamelContextHelper.parse(camel, LoggingLevel.class, log.getLoggingLevel());
    } else if (step instanceof SetVariableDefinition variable) {
      require(
          variable.getName().matches("(?!(run|response)$)[\\w-]+"),
          step,
          "an added variable cannot have this name",
          "Use only letters, digits, - and _, and neither `run` nor `response`.");
    } else if (step instanceof SetHeaderDefinition header) {
      require(
          steps.stream()
              .dropWhile(other -> !other.equals(step))
              .anyMatch(later -> "publish-send".equals(later.getId())),
          step,
          "`setHeader` can only add an attribute, before the step `publish-send`",
          "For other values, use `setVariable`, or set the header in the handler.");
      require(
          header.getName().matches("[\\w.-]{1,256}") && Messages.isPublished(header.getName()),
          step,
          "`%s` cannot be the name of an added attribute".formatted(header.getName()),
          "Choose another name (docs/edit-built-in-routes.md#add-an-attribute-to-every-event).");
    } else if (step instanceof ToDefinition to) {
      checkEndpoint(to);
    }
  }

  private void checkEndpoint(ToDefinition step) throws URISyntaxException {
    String uri = camel.resolvePropertyPlaceholders(step.getUri());
    Map<String, Object> options = URISupport.parseQuery(URISupport.extractQuery(uri));
    if (isSql(step)) {
      require(
          Stream.<ProcessorDefinition<?>>iterate(
                  step, Objects::nonNull, ProcessorDefinition::getParent)
              .anyMatch(outer -> "apply-once".equals(outer.getId())),
          step,
          "SQL outside the step `apply-once` would not run exactly once",
          "Add it to the steps of `apply-once` in a copy of the route apply, or to the handler.");
      require(
          "true".equals(options.get("noop"))
              && Set.of("noop", "allowNoRows", "query").containsAll(options.keySet()),
          step,
          "an added `sql` step must leave the message as it is",
          "Give it the option `noop: true`, and no other except `allowNoRows`. To use its result, move it into the handler.");
    } else {
      require(
          uri.startsWith("micrometer:"),
          step,
          "this endpoint cannot be added to a built-in route",
          ALLOWED);
      require(
          Steps.name(uri).matches(METER),
          step,
          "a meter needs a fixed name that Twinbox does not use",
          "Write, for example, `micrometer:counter:shop.orders`.");
      require(
          (!uri.contains("timer:")
                  || String.valueOf(options.get("action")).matches("(?i)start|stop"))
              && (!uri.contains("summary:") || options.containsKey("value")),
          step,
          "this meter would record nothing",
          "Give a timer `action=start` or `action=stop`, and a summary a `value`.");
      options.values().forEach(value -> requireReadOnly(step, value.toString()));
      camel.getEndpoint(uri);
    }
  }

  private void requireReadOnly(ProcessorDefinition<?> step, String expression) {
    String text = camel.resolvePropertyPlaceholders(expression);
    require(
        route.routeSet.equals("consume") || !text.contains("{header"),
        step,
        "this route handles many events at once, so its headers are not an event's attributes",
        "Set an attribute that depends on the event in query.sql, or with outbox_put. For your own values, use `setVariable`.");
    Matcher use = mayWrite.matcher(text);
    if (use.find()) {
      throw new StartupException(
          Finding.at(
              step,
              "`%s` is not available in an added step".formatted(use.group()),
              "Read a header, a setting or a variable that this file sets, and call no methods. Compute anything else in SQL or in the handler (docs/edit-built-in-routes.md#what-you-can-add)."));
    }
  }

  private static void require(
      boolean isAllowed, ProcessorDefinition<?> step, String problem, String remedy) {
    if (!isAllowed) {
      throw new StartupException(Finding.at(step, problem, remedy));
    }
  }
}
