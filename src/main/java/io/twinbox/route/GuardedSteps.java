package io.twinbox.route;

import io.twinbox.call.request.LookupStep;
import io.twinbox.call.request.RequestSequence;
import io.twinbox.call.request.StepResults;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.camel.StrictDecoding;
import io.twinbox.route.camel.WatchedStep;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.AsyncCallback;
import org.apache.camel.AsyncProcessor;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.ConvertBodyDefinition;
import org.apache.camel.model.ModelCamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.processor.MulticastProcessor;
import org.apache.camel.spi.InterceptStrategy;
import org.apache.camel.support.CamelContextHelper;
import org.apache.camel.support.processor.DelegateAsyncProcessor;

/**
 * Wraps each step of a route in a {@link GuardedStep}. The flags say whether the route belongs to
 * the handler, to the call to an external service, or to both.
 *
 * @param writes the handler's steps that may write, or null if there is no call to book
 */
record GuardedSteps(boolean inHandler, boolean inCall, List<ProcessorDefinition<?>> writes)
    implements InterceptStrategy {

  private static final Pattern SQL_FILE =
      Pattern.compile("sql:.*?\\bfile:(?:[^?&]*/)?([^?&/]+\\.sql)\\b");

  /** Removes any routes that an earlier load of the consumer's folder added to Camel. */
  static void removeRoutes(CamelContext camel) {
    ModelCamelContext model = (ModelCamelContext) camel;
    for (RouteDefinition route : List.copyOf(model.getRouteDefinitions())) {
      if (route.getInterceptStrategies().stream().anyMatch(GuardedSteps.class::isInstance)) {
        try {
          model.removeRouteDefinition(route);
        } catch (Exception e) {
          throw RuntimeCamelException.wrapRuntimeCamelException(e);
        }
      }
    }
  }

  @Override
  public Processor wrapProcessorInInterceptors(
      CamelContext camel, NamedNode step, Processor target, Processor next) {
    if (target instanceof MulticastProcessor parts && parts.isParallelProcessing()) {
      throw new StartupException(
          Finding.at(
              step,
              "the parts of this `%s` would run on other threads, outside the message's transaction"
                  .formatted(step.getShortName()),
              "Remove `parallelProcessing`."));
    }
    AsyncProcessor own = StepResults.watch(camel, step, guard(camel, step, target, inHandler));
    AsyncProcessor guarded =
        inHandler && writes != null && step instanceof ProcessorDefinition<?> it
            ? Booking.watch(it, camel, writes, own)
            : own;
    if (!(inHandler && inCall)) {
      return guarded;
    }
    AsyncProcessor forCall = StepResults.watch(camel, step, guard(camel, step, target, false));
    return new DelegateAsyncProcessor(guarded) {
      @Override
      public boolean process(Exchange exchange, AsyncCallback callback) {
        return (RequestSequence.of(exchange) == null ? guarded : forCall)
            .process(exchange, callback);
      }
    };
  }

  private static AsyncProcessor guard(
      CamelContext camel, NamedNode step, Processor target, boolean inTransaction) {
    if (step instanceof ConvertBodyDefinition convert
        && convert.getType().matches("(java\\.lang\\.)?String")) {
      String charset = CamelContextHelper.parseText(camel, convert.getCharset());
      return new GuardedStep(StrictDecoding.wrap(target, charset), inTransaction, null);
    }
    if (!inTransaction
        && step instanceof ToDefinition to
        && camel.getEndpoint(to.getUri()) instanceof SqlEndpoint sql) {
      return new GuardedStep(new LookupStep(to, sql), false, sqlFile(step));
    }
    GuardedStep guarded = new GuardedStep(target, inTransaction, sqlFile(step));
    return Steps.name(Steps.uri(step), camel).startsWith("micrometer")
        ? new WatchedStep(guarded, new SkippedOnFailure())
        : guarded;
  }

  static String sqlFile(NamedNode step) {
    Matcher file = SQL_FILE.matcher(step.getLabel());
    return file.find() ? file.group(1) : null;
  }
}
