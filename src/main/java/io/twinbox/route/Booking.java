package io.twinbox.route;

import io.twinbox.call.request.ResponseText;
import io.twinbox.call.walk.Request;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.expression.Expr;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.camel.WatchedStep;
import io.twinbox.route.sql.SqlParameterBinder;
import io.twinbox.route.sql.SqlParameters;
import io.twinbox.route.sql.tree.SqlModel;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.camel.AsyncProcessor;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.BeanDefinition;
import org.apache.camel.model.ConvertVariableDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.UnmarshalDefinition;

/**
 * Fails a message whose call has had an effect, if the handler then neither writes nor reads the
 * response. The customer would be charged without a ledger entry.
 *
 * @param requests the call's requests that may have an effect
 */
public record Booking(List<Request> requests) {

  private static final String PROPERTY = "twinboxUnbooked";
  private static final String SKIPPED =
      "The call has had an effect, but the handler has skipped the event, so nothing would record it. Give the call the handler's condition. Then undo the effect and run inbox-discard, or change the handler and run inbox-replay. If the request is meant for such events too, write `on purpose` in the `note` of the step that skips them";

  /** What the handler has done with a message that has to be booked. */
  private static final class Progress {
    final Set<NamedNode> ran = new HashSet<>();
    boolean isBooked;
    int unwaivedDecisions;
  }

  public boolean isNeededAfter(Set<NamedNode> succeeded) {
    return requests.stream().anyMatch(it -> it.needsBooking() && succeeded.contains(it.step()));
  }

  /** A stored response does not say which of the requests have been sent. */
  public boolean isNeededAfterAnyEffect() {
    return !requests.isEmpty() && requests.stream().allMatch(Request::needsBooking);
  }

  public static void expect(Exchange exchange, boolean isNeeded) {
    // The parts of a split get copies of the properties, which share this object.
    exchange.setProperty(PROPERTY, isNeeded ? new Progress() : null);
  }

  static boolean isMissing(Exchange exchange) {
    return exchange.getProperty(PROPERTY) instanceof Progress progress && !progress.isBooked;
  }

  /** Returns whether a step runs Java code or a statement, other than a lookup. */
  public static boolean writes(ProcessorDefinition<?> step, CamelContext camel) {
    SqlEndpoint sql = sqlOf(step, camel);
    if (sql != null) {
      boolean keepsResult =
          sql.getOutputHeader() != null
              || (step instanceof ToDefinition to && to.getVariableReceive() != null);
      return !SqlModel.isLookup(sql.getQuery(), keepsResult);
    }
    return Steps.is(step, "bean", "process", "script")
        || Stream.of("jdbc", "bean", "class")
            .anyMatch(Steps.name(Steps.uri(step), camel)::startsWith);
  }

  private static SqlEndpoint sqlOf(ProcessorDefinition<?> step, CamelContext camel) {
    return Steps.name(Steps.uri(step), camel).startsWith("sql")
            && camel.getEndpoint(Steps.uri(step)) instanceof SqlEndpoint sql
        ? sql
        : null;
  }

  public static boolean readsResponse(ProcessorDefinition<?> step, CamelContext camel) {
    List<Expr> values = new ArrayList<>(Steps.expressions(step).stream().map(Steps::tree).toList());
    SqlEndpoint sql = sqlOf(step, camel);
    if (step instanceof BeanDefinition bean) {
      values.add(Expr.of(String.valueOf(bean.getMethod())));
    } else if (sql != null) {
      SqlParameters.of(sql.getQuery(), '#').all().stream()
          .map(value ->
              "response".equals(value.name())
                  ? "${variable.response}"
                  : String.valueOf(value.name()))
          .forEach(name -> values.add(Expr.of(name)));
    }
    String sent =
        switch (step) {
          case ToDefinition to -> to.getVariableSend();
          case UnmarshalDefinition unmarshal -> unmarshal.getVariableSend();
          case ConvertVariableDefinition convert -> convert.getName();
          default -> null;
        };
    return "response".equals(sent) || values.stream().anyMatch(Booking::readsResponse);
  }

  private static boolean readsResponse(Expr value) {
    return value.reads().contains("variable.response")
        || (value.has("exchange")
            && value.all(Expr.Text.class).anyMatch(it -> it.unquoted().equals("response")));
  }

  /** Wraps a step of a handler. If every step that may write has run, nothing was skipped. */
  static AsyncProcessor watch(
      ProcessorDefinition<?> step,
      CamelContext camel,
      List<ProcessorDefinition<?>> writes,
      AsyncProcessor target) {
    boolean reads = readsResponse(step, camel);
    SqlEndpoint sql = sqlOf(step, camel);
    boolean books =
        writes.isEmpty()
            || reads
            || (sql == null ? writes(step, camel) : !SqlModel.onlySelects(sql.getQuery()));
    AsyncProcessor decision = watchDecision(step, camel, target);
    return !books && sql == null
        ? decision
        : WatchedStep.before(
            decision,
            exchange -> {
              ResponseText.requireIntact(reads ? exchange.getVariable("response") : null);
              if (exchange.getProperty(PROPERTY) instanceof Progress progress
                  && !progress.isBooked) {
                progress.ran.add(step);
                progress.isBooked =
                    books || progress.ran.containsAll(writes) || callsVolatileFunction(sql);
              }
            });
  }

  /** What looks like a lookup can book through a function, which only the database knows. */
  private static boolean callsVolatileFunction(SqlEndpoint sql) {
    return sql.getPrepareStatementStrategy() instanceof SqlParameterBinder binder
        && sql.getJdbcTemplate()
            .execute((Connection database) ->
                binder.model(sql.getQuery(), database).callsVolatileFunction());
  }

  /** A waiver excuses only the events that its own step keeps from being booked. */
  private static AsyncProcessor watchDecision(
      ProcessorDefinition<?> step, CamelContext camel, AsyncProcessor target) {
    boolean isWaived = Steps.isWaived(step);
    if (!Steps.is(step, "choice", "filter", "loop", "split", "validate")
        && !(isWaived && Steps.is(step, "stop"))) {
      return target;
    }
    boolean enclosesWrite =
        Steps.withNested(List.of(step)).stream()
            .anyMatch(it ->
                writes(it, camel)
                    || sqlOf(it, camel) != null
                    || Steps.uri(it).startsWith("direct"));
    return new WatchedStep(
        target,
        exchange -> {
          if (!(exchange.getProperty(PROPERTY) instanceof Progress progress)) {
            return WatchedStep.Watcher.NOTHING;
          }
          int before = progress.unwaivedDecisions;
          progress.unwaivedDecisions += isWaived ? 0 : 1;
          return () ->
              progress.isBooked |=
                  progress.unwaivedDecisions == before
                      && (enclosesWrite || exchange.isRouteStop() || exchange.isFailed());
        });
  }

  /** Wraps the step that runs the handler. */
  static Processor around(NamedNode step, Processor target) {
    return !"apply-handle".equals(step.getId())
        ? target
        : new WatchedStep(
            target,
            exchange ->
                () -> {
                  if (!exchange.isFailed() && isMissing(exchange)) {
                    exchange.setRouteStop(false);
                    exchange.setException(new RetryException(Retry.NEVER, SKIPPED));
                  }
                });
  }
}
