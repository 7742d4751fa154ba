package io.twinbox.route;

import static io.twinbox.errors.StartupException.require;

import com.google.common.primitives.Ints;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Expr;
import io.twinbox.pubsub.Messages;
import io.twinbox.route.camel.Steps;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.LoggingLevel;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.LogDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.CamelContextHelper;
import org.apache.camel.util.URISupport;

/** Refuses steps in a copy of a built-in route that could change what the original steps do. */
final class AddedStepCheck {

  static final String OTHER_WAYS =
      "To skip or change events, edit the handler or query.sql. For sizes, intervals and names, use a setting. Anything else needs your own build (docs/edit-built-in-routes.md).";
  static final String ALLOWED =
      "You can add `log`, `setVariable`, `setProperty`, `to: micrometer:…`, `setHeader` in publish, and `to: sql:…` in apply, with `filter`, `choice` or `step` around them. "
          + OTHER_WAYS;

  /** The options of the component `log` with which it prints no payload, if it omits the body. */
  private static final String LOG_OPTIONS =
      "level|multiline|group[A-Z]\\w+|show(Body|BodyType|Headers|ExchangeId|ExchangePattern|RouteId|RouteGroup)";

  private static final Pattern RETURNS_NO_ROWS =
      Pattern.compile("(?isU)\\s*(INSERT|UPDATE|DELETE|MERGE)\\b(?!.*\\bRETURNING\\b).*");

  /** The fields that the bodies of the routes produce and publish have at some step. */
  private static final Map<EditableRoute, String> OWN_FIELDS =
      Map.of(
          EditableRoute.PRODUCE, "event_key|payload|attributes|ordering_key|topic_name|watermark",
          EditableRoute.PUBLISH, "events|more|last_key|published|messageIds|refused|errors");

  final List<Finding> warnings = new ArrayList<>();

  private final CamelContext camel;
  private final EditableRoute route;
  private final List<ProcessorDefinition<?>> steps;
  private final AddedExpressions expressions;

  /** Takes all steps of the copy, and the names that the added ones set. */
  AddedStepCheck(
      CamelContext camel,
      EditableRoute route,
      List<ProcessorDefinition<?>> steps,
      List<String> names) {
    this.camel = camel;
    this.route = route;
    this.steps = steps;
    expressions = new AddedExpressions(camel, route, names);
  }

  static boolean isSql(ProcessorDefinition<?> step) {
    return step instanceof ToDefinition to && String.valueOf(to.getUri()).matches("(?s)sql[:?].*");
  }

  /** Returns the attributes that a step adds to the events of a batch. */
  static List<String> attributes(ProcessorDefinition<?> step) {
    return Steps.headers(step).stream()
        .map(header -> String.valueOf(header.getName()))
        .filter(name -> !name.matches(Meters.HEADERS))
        .toList();
  }

  /** Returns the headers, variables and properties that a step sets, such as "variable.start". */
  static List<String> names(ProcessorDefinition<?> step) {
    List<String> names = new ArrayList<>(Steps.assignments(step).keySet());
    if (step instanceof ToDefinition to && to.getVariableReceive() != null) {
      names.add("variable." + to.getVariableReceive());
    }
    return names;
  }

  void check(ProcessorDefinition<?> step) throws IOException, URISyntaxException {
    Steps.expressions(step)
        .forEach(value -> Steps.asSimple(value).ifPresent(text -> checkExpression(step, text)));
    require(
        !Steps.assignments(step).containsValue(null),
        step,
        "this step has no value",
        "Add `constant` or `simple`.");
    for (String name : names(step)) {
      require(
          name.matches(
              "header\\..*|(variable\\.(?!(run|response)$)|exchangeProperty\\.(?!Camel))[\\w-]+"),
          step,
          "an added variable or property cannot have this name",
          "Use only letters, digits, - and _. Avoid `run`, `response` and names that begin with Camel.");
    }
    for (String attribute : attributes(step)) {
      require(
          isBefore(step, "publish-send"),
          step,
          "`setHeader` can only add an attribute, before the step `publish-send`",
          "For other values, write `setVariable` in its place, and read them as ${variable.NAME}. A header that the handler needs belongs in the handler.");
      require(
          attribute.matches("[\\w.-]{1,256}") && Messages.isPublished(attribute),
          step,
          "`%s` cannot be the name of an added attribute".formatted(attribute),
          "Choose another name (docs/edit-built-in-routes.md#add-an-attribute-to-every-event).");
    }
    if (step instanceof LogDefinition log) {
      checkExpression(step, log.getMessage());
      CamelContextHelper.parse(camel, LoggingLevel.class, log.getLoggingLevel());
    } else if (step instanceof ToDefinition to) {
      checkEndpoint(to);
    }
  }

  private void checkEndpoint(ToDefinition step) throws IOException, URISyntaxException {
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
          Set.of("noop", "allowNoRows", "query", "outputType").containsAll(options.keySet())
              && !String.valueOf(options.get("outputType")).matches("(?i)stream.*")
              && ("true".equals(options.get("noop"))
                  || step.getVariableReceive() != null
                  || returnsNoRows(step, uri)),
          step,
          "an added `sql` step must leave the message as it is",
          "Give it the option `noop: true`, and no other except `allowNoRows`. To use its result, write `variableReceive: NAME` beside `uri` instead, with `outputType: SelectOne` for a single row.");
      reportIfItCannotWork(step, uri);
    } else if (uri.startsWith("log:")) {
      require(
          options.keySet().stream().allMatch(option -> option.matches(LOG_OPTIONS))
              && ("false".equals(options.get("showBody"))
                  || uri.matches(".*[?&]group(Size|Interval)=\\d.*")),
          step,
          "this endpoint cannot be added, because it would log the payload",
          "Write a `log` step, such as `log: Event ${header.outbox_id}`.");
    } else {
      require(
          uri.startsWith("micrometer:"),
          step,
          "this endpoint cannot be added to a built-in route",
          ALLOWED);
      options.values().forEach(value -> checkExpression(step, value.toString()));
    }
  }

  private boolean returnsNoRows(ToDefinition step, String uri) throws IOException {
    SqlEndpoint sql = camel.getEndpoint(uri, SqlEndpoint.class);
    return RETURNS_NO_ROWS
        .matcher(Statement.of(sql.getQuery(), camel, step).text().code())
        .matches();
  }

  private void checkExpression(ProcessorDefinition<?> step, String text) {
    expressions.requireReadOnly(step, text);
    reportIfItCannotWork(step, text);
  }

  private void reportIfItCannotWork(ProcessorDefinition<?> step, String text) {
    boolean isPayload = isBefore(step, "consume-attempt") || isBefore(step, "apply-handle");
    boolean isBatch = isBefore(step, "publish-send") && !isBefore(step, "publish-read");
    boolean isOwn = !route.routeSet.equals("consume");
    Expr tree = Expr.of(text);
    List<Expr.Read> ofBody =
        tree.all(Expr.Read.class).filter(it -> it.root().equals("body")).toList();
    if (ofBody.stream()
        .flatMap(read -> read.keys().stream().filter(key -> Ints.tryParse(key) == null).limit(1))
        .anyMatch(
            field -> isPayload || isBatch || (isOwn && !field.matches(OWN_FIELDS.get(route))))) {
      report(
          step,
          isPayload
              ? "the body is still the payload's bytes, which have no fields"
              : "this route handles many events at once, so its body has no field of an event",
          isPayload
              ? "Read an attribute, as in ${header.type}, or move the step into the handler, after `unmarshal`."
              : AddedExpressions.ATTRIBUTE_OF_EVENT);
    } else if ((isPayload || isBatch)
        && ofBody.stream()
            .flatMap(it -> it.path().stream().limit(1))
            .anyMatch(it -> it.is(isPayload ? "size" : "length"))) {
      report(
          step,
          "this body has no such method",
          "Write ${body.%s}.".formatted(isPayload ? "length" : "size"));
    } else if (route != EditableRoute.PRODUCE && tree.reads().contains("variable.run")
        || (isOwn || isBefore(step, "consume-attempt"))
            && tree.reads().contains("variable.response")) {
      report(
          step,
          "this variable is always null here",
          "Only produce has `run`, and only apply has `response`.");
    }
  }

  /** A step that only logs or counts does no harm if it fails, so it gets only a warning. */
  private void report(ProcessorDefinition<?> step, String reason, String remedy) {
    String problem = "this step can never work, because " + reason;
    require(!isSql(step) && attributes(step).isEmpty(), step, problem, remedy);
    warnings.add(Finding.at(step, problem, remedy));
  }

  private boolean isBefore(ProcessorDefinition<?> step, String original) {
    return steps.stream()
        .dropWhile(other -> !other.equals(step))
        .anyMatch(later -> original.equals(later.getId()));
  }
}
