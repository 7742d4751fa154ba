package io.twinbox.call.walk;

import static io.twinbox.call.walk.Symbols.EVENT;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.twinbox.call.request.IdempotencyKeys;
import io.twinbox.call.request.RequestOptions;
import io.twinbox.call.request.RequestRunner;
import io.twinbox.config.Secrets;
import io.twinbox.expression.Expr;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.CatchDefinition;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RemoveHeaderDefinition;
import org.apache.camel.model.RemoveHeadersDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.support.EndpointHelper;
import org.apache.camel.support.PatternHelper;
import org.apache.camel.util.StringHelper;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.message.BasicHeader;

/** Follows a call's steps once, to find each {@link Request} that it can send. */
public final class CallWalk {

  private static final String KEY = "header." + IdempotencyKeys.HEADER;

  /** Begins the names of the values that the next request sends, which a step may not see. */
  private static final String SENT = "sent ";

  private final List<Request> all = new ArrayList<>();
  private final CamelContext camel;
  private final Map<String, RouteDefinition> routes = new HashMap<>();
  private final Symbols symbols;
  private final Map<String, String> values;
  private final boolean repeats;

  private List<Request> earlier = new ArrayList<>();
  private List<ExpressionDefinition> conditions = new ArrayList<>();
  private List<ProcessorDefinition<?>> preparation = new ArrayList<>();
  private Request previous;

  private CallWalk(CamelContext camel, List<RouteDefinition> call) {
    this.camel = camel;
    symbols = new Symbols(camel);
    values = symbols.values;
    values.putAll(Map.of(KEY, EVENT, "header.outbox_id", EVENT));
    call.forEach(route -> routes.put(Steps.entry(route, camel), route));
    String repeatCall =
        Secrets.of(camel).asEnvironment().resolvePlaceholders("${twinbox.consume.repeat-call:}");
    repeats = !repeatCall.matches("(?i)(PT)?0+\\D*");
  }

  /** Requires that each step is valid by itself, and that its template file has been read. */
  public static List<Request> requests(CamelContext camel, List<RouteDefinition> call) {
    CallWalk walk = new CallWalk(camel, call);
    walk.follow(RequestRunner.ENTRY, Map.of());
    return walk.all;
  }

  private void follow(String entry, Map<String, String> constants) {
    // Remove the route from the map while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    if (route != null) {
      walk(route.getOutputs(), constants);
      routes.put(entry, route);
    }
  }

  private void walk(List<ProcessorDefinition<?>> steps, Map<String, String> outer) {
    Map<String, String> constants = outer;
    for (ProcessorDefinition<?> step : steps) {
      preparation.add(step);
      conditions.addAll(Steps.conditions(step));
      switch (step.getShortName()) {
        case "validate" -> constants = with(Steps.expressions(step).getFirst(), constants);
        case "choice" -> branch(step, Steps.branches((ChoiceDefinition) step), constants);
        case "filter", "doCatch" -> branch(step, List.of(step.getOutputs(), List.of()), constants);
        case "split", "loop" -> repeat(step, constants);
        case "removeHeader" -> remove(((RemoveHeaderDefinition) step).getName());
        case "removeHeaders" -> remove((RemoveHeadersDefinition) step);
        default -> {
          Steps.assignments(step).forEach((name, value) -> set(name, symbols.evaluate(value)));
          Steps.body(step).forEach(body -> set("body", symbols.evaluate(body)));
          if (!Steps.uri(step).isEmpty() && Steps.body(step).isEmpty()) {
            send(step, constants);
          }
          walk(step.getOutputs(), constants);
        }
      }
    }
  }

  private void set(String name, String value) {
    values.putAll(Map.of(name, value, SENT + name, value));
  }

  private void remove(RemoveHeadersDefinition step) {
    remove(
        step.getPattern(),
        step.getExcludePattern() == null
            ? step.getExcludePatterns()
            : new String[] {step.getExcludePattern()});
  }

  private void remove(String headers, String... except) {
    values
        .keySet()
        .removeIf(name -> {
          String header = StringHelper.after(name, SENT + "header.");
          return header != null
              && PatternHelper.matchPattern(header, headers)
              && !(except != null && PatternHelper.isExcludePatternMatch(header, except));
        });
  }

  private Map<String, String> with(ExpressionDefinition condition, Map<String, String> others) {
    Map<String, String> constants = new HashMap<>(others);
    Expr test = Expr.condition(Steps.text(condition));
    // Numbers are left out, because '1' and '1.0' can be equal.
    if (test.is("==") && test.parts().getLast().source().matches("['\"][a-zA-Z][\\w.-]*['\"]")) {
      constants.put(symbols.evaluate(test.parts().getFirst()), test.parts().getLast().unquoted());
    }
    return constants;
  }

  /** Follows each branch. Afterwards, a value is made of all that the branches have given it. */
  private void branch(
      ProcessorDefinition<?> step,
      List<List<ProcessorDefinition<?>>> branches,
      Map<String, String> constants) {
    List<ExpressionDefinition> tests = Steps.expressions(step);
    Request.Way way = way(constants);
    Map<String, String> before = Map.copyOf(values);
    Map<String, String> after = new HashMap<>();
    List<Request> sentBefore = earlier;
    Set<Request> sentAfter = Sets.newIdentityHashSet();
    Set<ProcessorDefinition<?>> prepared = new LinkedHashSet<>();
    Request last = previous;
    for (int i = 0; i < branches.size(); i++) {
      restore(before);
      conditions = new ArrayList<>(way.conditions());
      preparation = new ArrayList<>(way.preparation());
      previous = way.previous();
      // A doCatch runs after the service has rejected a request, whose key is still unused.
      earlier = new ArrayList<>(step instanceof CatchDefinition && i == 0 ? List.of() : sentBefore);
      int sent = all.size();
      walk(branches.get(i), i < tests.size() ? with(tests.get(i), constants) : constants);
      if (branches.get(i).stream().noneMatch(it -> Steps.is(it, "stop", "throwException"))) {
        sentAfter.addAll(earlier);
        prepared.addAll(preparation);
        last = all.size() > sent ? previous : last;
        values.putIfAbsent(SENT + "header." + Exchange.HTTP_METHOD, Request.IMPLIED);
        values.forEach((name, value) -> after.merge(name, value, Symbols::either));
      }
    }
    restore(after);
    earlier = new ArrayList<>(sentAfter);
    preparation = new ArrayList<>(prepared);
    previous = last;
    // The step's conditions count for later requests only if it can end the route.
    List<ProcessorDefinition<?>> inside = Steps.withNested(List.of(step));
    conditions = new ArrayList<>(way.conditions());
    conditions.removeAll(tests);
    if (inside.stream().anyMatch(it -> Steps.is(it, "stop", "throwException", "validate"))) {
      inside.forEach(it -> conditions.addAll(Steps.conditions(it)));
    }
  }

  /** Follows two rounds. Each part of a split begins with the values from before the split. */
  private void repeat(ProcessorDefinition<?> step, Map<String, String> constants) {
    Map<String, String> before = Map.copyOf(values);
    for (String index : List.of("0", "1")) {
      if (step instanceof SplitDefinition) {
        set("body", Symbols.unknown(""));
      }
      values.put("exchangeProperty.Camel%sIndex".formatted(step.getShortName()), index);
      walk(step.getOutputs(), constants);
      if (step instanceof SplitDefinition) {
        restore(before);
      }
    }
  }

  private void restore(Map<String, String> saved) {
    values.clear();
    values.putAll(saved);
  }

  private Request.Way way(Map<String, String> constants) {
    return new Request.Way(List.copyOf(conditions), constants, previous, List.copyOf(preparation));
  }

  private void send(ProcessorDefinition<?> step, Map<String, String> constants) {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, Steps.uri(step));
    String variable = step instanceof ToDefinition to ? to.getVariableReceive() : null;
    String target = variable == null ? "body" : "variable." + variable;
    if (uri.startsWith("direct")) {
      follow(Steps.name(uri), constants);
    } else if (uri.startsWith("http")) {
      preparation.removeLast();
      add(request(step, uri, way(constants)));
      values.put(target, Symbols.unknown(""));
    } else if (camel.getEndpoint(Steps.uri(step)) instanceof SqlEndpoint sql
        && sql.getOutputHeader() == null) {
      set(target, symbols.lookUp(sql.getQuery()));
    }
  }

  private Request request(ProcessorDefinition<?> step, String uri, Request.Way way) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.put(IdempotencyKeys.HEADER, EVENT);
    Maps.filterKeys(values, name -> name.startsWith(SENT + "header."))
        .forEach((name, value) -> headers.put(StringHelper.after(name, "."), value));
    String address = headers.getOrDefault(Exchange.HTTP_URI, uri);
    String url =
        Steps.name(address)
            + headers.getOrDefault(Exchange.HTTP_PATH, "")
            + "?"
            + String.join(
                "&",
                headers.get(Exchange.HTTP_QUERY),
                headers.get(Exchange.HTTP_RAW_QUERY),
                StringHelper.after(address, "?"));
    RequestOptions options = RequestOptions.of(camel, Steps.uri(step));
    String method =
        Objects.requireNonNullElse(
            options.method(), headers.getOrDefault(Exchange.HTTP_METHOD, Request.IMPLIED));
    String variable = step instanceof ToDefinition to ? to.getVariableSend() : null;
    String body = symbols.get(variable == null ? SENT + "body" : "variable." + variable);
    String host = address.replaceAll("^\\w+:/*|(:443)?([/?].*)?$", "").toLowerCase(Locale.ROOT);
    return new Request(
        step,
        method.toUpperCase(Locale.ROOT),
        host,
        url,
        headers,
        body,
        keys(headers, url, body),
        repeats && !options.allowsAnyKey(),
        false,
        way);
  }

  private static Set<String> keys(Map<String, String> headers, String url, String body) {
    List<Header> sent = new ArrayList<>();
    headers.forEach((name, value) -> sent.add(new BasicHeader(name, value)));
    Set<String> keys = IdempotencyKeys.in(sent, url, body, EVENT);
    // A service that gets such a field, as Square does, ignores the headers.
    Set<String> own = IdempotencyKeys.inFields(body, "idempoten").collect(Collectors.toSet());
    return own.isEmpty() || keys.toString().contains(Symbols.CHANGES) ? keys : own;
  }

  private void add(Request found) {
    boolean needsKey = found.needsKey() && found.hasEffect() && !found.isIdempotent();
    previous = found.with(needsKey, needsKey && earlier.stream().anyMatch(found::collidesWith));
    all.add(previous);
    earlier.add(previous);
    preparation = new ArrayList<>();
    remove("CamelHttp*");
    if (!found.hasMethod("GET", "HEAD")) {
      values.put(KEY, EVENT);
      values.remove(SENT + "body");
    }
  }
}
