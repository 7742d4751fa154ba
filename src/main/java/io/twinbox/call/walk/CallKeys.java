package io.twinbox.call.walk;

import com.google.common.collect.Maps;
import io.twinbox.call.request.IdempotencyKeys;
import io.twinbox.call.request.RequestRunner;
import io.twinbox.config.Secrets;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

/** Follows a call's steps, to find each request that needs an idempotency key, with its keys. */
public final class CallKeys {
  /**
   * A POST or PATCH request. Its host and keys are {@link Symbols}.
   *
   * @param conditions the constants that the route has compared values with on its way here
   */
  public record Request(
      ProcessorDefinition<?> step, String host, Set<String> keys, Map<String, String> conditions) {
    /** Returns whether one event can cause both requests, with the same keys. */
    public boolean collidesWith(Request other) {
      return host.equals(other.host)
          && keys.equals(other.keys)
          && Maps.difference(conditions, other.conditions).entriesDiffering().isEmpty();
    }
  }

  private static final String EVENT = Symbols.OF_MESSAGE + "event" + Symbols.OF_MESSAGE;
  private static final String KEY = "header." + IdempotencyKeys.HEADER;

  /** Begins the names of the values that the next request sends, which a step may not see. */
  private static final String SENT = "sent ";

  private static final Pattern EQUALS_CONSTANT =
      Pattern.compile("(\\S+) == ['\"]([a-zA-Z][\\w.-]*)['\"]");

  final List<Request> all = new ArrayList<>();

  /** The requests that have the keys of an earlier one. */
  final List<Request> colliding = new ArrayList<>();

  private final CamelContext camel;
  private final Map<String, RouteDefinition> routes = new HashMap<>();
  private final Symbols symbols;
  private final Map<String, String> values;
  private Set<Request> earlier = new HashSet<>();

  CallKeys(CamelContext camel, List<RouteDefinition> call) {
    this.camel = camel;
    symbols = new Symbols(camel);
    values = symbols.values;
    values.putAll(Map.of(KEY, EVENT, "header.outbox_id", EVENT));
    call.forEach(route -> routes.put(Steps.entry(route, camel), route));
    String repeatCall =
        Secrets.of(camel).asEnvironment().resolvePlaceholders("${twinbox.consume.repeat-call:}");
    if (!repeatCall.matches("(?i)(PT)?0+\\D*")) {
      follow(RequestRunner.ENTRY, Map.of());
    }
  }

  public static List<Request> of(CamelContext camel, List<RouteDefinition> call) {
    return new CallKeys(camel, call).all;
  }

  private void follow(String entry, Map<String, String> conditions) {
    // Remove the route from the map while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    if (route != null) {
      walk(route.getOutputs(), conditions);
      routes.put(entry, route);
    }
  }

  private void walk(List<ProcessorDefinition<?>> steps, Map<String, String> outer) {
    Map<String, String> conditions = outer;
    for (ProcessorDefinition<?> step : steps) {
      switch (step.getShortName()) {
        case "validate" -> conditions = with(Steps.expressions(step).get(0), conditions);
        case "choice" -> branch(step, Steps.branches((ChoiceDefinition) step), conditions);
        case "filter", "doCatch" -> branch(step, List.of(step.getOutputs(), List.of()), conditions);
        case "split", "loop" -> repeat(step, conditions);
        case "removeHeader" -> remove(((RemoveHeaderDefinition) step).getName());
        case "removeHeaders" -> remove(((RemoveHeadersDefinition) step).getPattern());
        default -> {
          Steps.assignments(step).forEach((name, value) -> set(name, symbols.evaluate(value)));
          Steps.body(step).forEach(body -> set("body", symbols.evaluate(body)));
          if (!Steps.uri(step).isEmpty() && Steps.body(step).isEmpty()) {
            send(step, conditions);
          }
          walk(step.getOutputs(), conditions);
        }
      }
    }
  }

  private void set(String name, String value) {
    values.putAll(Map.of(name, value, SENT + name, value));
  }

  private void remove(String headers) {
    values.keySet().removeIf(name -> PatternHelper.matchPattern(name, SENT + "header." + headers));
  }

  private Map<String, String> with(ExpressionDefinition condition, Map<String, String> others) {
    Map<String, String> conditions = new HashMap<>(others);
    Matcher test = EQUALS_CONSTANT.matcher(Steps.text(condition));
    if (test.matches()) {
      conditions.put(symbols.evaluate(test.group(1)), test.group(2));
    }
    return conditions;
  }

  /** Follows each branch. Afterwards, a value is made of all that the branches have given it. */
  private void branch(
      ProcessorDefinition<?> step,
      List<List<ProcessorDefinition<?>>> branches,
      Map<String, String> conditions) {
    List<ExpressionDefinition> tests = Steps.expressions(step);
    Map<String, String> before = Map.copyOf(values);
    Map<String, String> after = new HashMap<>();
    Set<Request> sentBefore = earlier;
    Set<Request> sentAfter = new HashSet<>();
    for (int i = 0; i < branches.size(); i++) {
      List<ProcessorDefinition<?>> steps = branches.get(i);
      restore(before);
      // A doCatch runs after the service has rejected a request, whose key is still unused.
      earlier = new HashSet<>(step instanceof CatchDefinition && i == 0 ? Set.of() : sentBefore);
      walk(steps, i < tests.size() ? with(tests.get(i), conditions) : conditions);
      if (steps.stream().noneMatch(it -> it.getShortName().matches("stop|throwException"))) {
        sentAfter.addAll(earlier);
        values.forEach(
            (name, value) -> after.merge(name, value, (a, b) -> a.equals(b) ? a : a + "|" + b));
      }
    }
    restore(after);
    earlier = sentAfter;
  }

  /** Follows two rounds. Each part of a split begins with the values from before the split. */
  private void repeat(ProcessorDefinition<?> step, Map<String, String> conditions) {
    Map<String, String> before = Map.copyOf(values);
    for (String index : List.of("0", "1")) {
      if (step instanceof SplitDefinition) {
        set("body", Symbols.unknown(""));
      }
      values.put("exchangeProperty.Camel%sIndex".formatted(step.getShortName()), index);
      walk(step.getOutputs(), conditions);
      if (step instanceof SplitDefinition) {
        restore(before);
      }
    }
  }

  private void restore(Map<String, String> saved) {
    values.clear();
    values.putAll(saved);
  }

  private void send(ProcessorDefinition<?> step, Map<String, String> conditions) {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, Steps.uri(step));
    String variable = step instanceof ToDefinition to ? to.getVariableReceive() : null;
    String target = variable == null ? "body" : "variable." + variable;
    if (uri.startsWith("direct")) {
      follow(Steps.name(uri), conditions);
    } else if (uri.startsWith("http")) {
      request(step, uri, conditions);
      values.put(target, Symbols.unknown(""));
    } else if (camel.getEndpoint(Steps.uri(step)) instanceof SqlEndpoint sql
        && sql.getOutputHeader() == null) {
      set(target, symbols.lookUp(sql.getQuery()));
    }
  }

  private void request(ProcessorDefinition<?> step, String uri, Map<String, String> conditions) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.put(IdempotencyKeys.HEADER, EVENT);
    Maps.filterKeys(values, name -> name.startsWith(SENT + "header."))
        .forEach((name, value) -> headers.put(StringHelper.after(name, "."), value));
    String address = headers.getOrDefault(Exchange.HTTP_URI, uri);
    String url =
        Steps.name(address)
            + headers.getOrDefault(Exchange.HTTP_PATH, "")
            + "?"
            + headers.get(Exchange.HTTP_QUERY)
            + "&"
            + StringHelper.after(address, "?");
    String method =
        uri.contains("httpMethod=")
            ? uri.replaceFirst("(?s).*httpMethod=(\\w*).*", "$1")
            : headers.getOrDefault(Exchange.HTTP_METHOD, "POST");
    String variable = step instanceof ToDefinition to ? to.getVariableSend() : null;
    String body = symbols.get(variable == null ? SENT + "body" : "variable." + variable);
    if (method.matches("(?i).*(POST|PATCH).*")
        && !uri.contains(IdempotencyKeys.ALLOW_ANY + "=true")
        && !IdempotencyKeys.fetchesToken(url, body)) {
      List<Header> sent = new ArrayList<>();
      headers.forEach((name, value) -> sent.add(new BasicHeader(name, value)));
      // A service that gets such a field, as Square does, ignores the headers.
      Set<String> own = IdempotencyKeys.inFields(body, "idempoten").collect(Collectors.toSet());
      Set<String> keys = IdempotencyKeys.in(sent, url, body, EVENT);
      String host = address.replaceAll("^\\w+:/*|(:443)?([/?].*)?$", "").toLowerCase(Locale.ROOT);
      Request request =
          new Request(
              step,
              host,
              own.isEmpty() || keys.toString().contains(Symbols.CHANGES) ? keys : own,
              conditions);
      all.add(request);
      if (earlier.stream().anyMatch(request::collidesWith)) {
        colliding.add(request);
      }
      earlier.add(request);
    }
    remove("CamelHttp*");
    if (!method.matches("(?i)GET|HEAD")) {
      values.put(KEY, EVENT);
      values.remove(SENT + "body");
    }
  }
}
