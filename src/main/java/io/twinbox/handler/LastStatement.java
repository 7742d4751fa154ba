package io.twinbox.handler;

import com.google.common.collect.Iterables;
import io.twinbox.database.Commit;
import java.util.Set;
import org.apache.camel.AsyncCallback;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.SqlConstants;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.processor.SendProcessor;
import org.apache.camel.support.processor.DelegateAsyncProcessor;

/** A {@code sql} step that ends the handler, and so takes the {@link Commit} along. */
final class LastStatement extends DelegateAsyncProcessor {

  /** They end when their last step does. A {@code split} or a {@code doTry} may go on. */
  private static final Set<String> GROUPS = Set.of("choice", "filter", "pipeline", "step");

  LastStatement(Processor step) {
    super(step);
  }

  /** Whether the step is such a statement, or a group of steps that may end with one. */
  static boolean isOrContains(NamedNode step, Processor processor, CamelContext camel) {
    return step instanceof ProcessorDefinition<?> definition
        && (GROUPS.contains(step.getShortName()) || isPlainSql(processor))
        && endsHandler(definition, camel);
  }

  private static boolean endsHandler(ProcessorDefinition<?> step, CamelContext camel) {
    ProcessorDefinition<?> parent = step.getParent();
    boolean parentDoes =
        parent instanceof RouteDefinition route
            ? HandlerGuard.entry(route, camel).equals(RouteFile.HANDLE.entry)
                && route.getOutputType() == null
                && route.getRoutePolicyRef() == null
            : GROUPS.contains(parent.getShortName()) && endsHandler(parent, camel);
    return parentDoes && step.equals(Iterables.getLast(Steps.sequence(step), null));
  }

  /** With other options, the step may still fail after its statement, as for a warning. */
  static boolean isPlainSql(Processor step) {
    return step instanceof SendProcessor send
        && send.getEndpoint() instanceof SqlEndpoint sql
        && sql.getOutputType() == SqlOutputType.SelectList
        && !sql.getEndpointUri().contains("template.")
        && !sql.isBatch();
  }

  @Override
  public boolean process(Exchange exchange, AsyncCallback callback) {
    Commit commit = Commit.current();
    // For generated keys, the driver would rewrite the statements.
    if (commit == null
        || exchange.getMessage().getHeader(SqlConstants.SQL_RETRIEVE_GENERATED_KEYS) != null) {
      return super.process(exchange, callback);
    }
    commit.release();
    return super.process(
        exchange,
        synchronously -> {
          commit.hold();
          callback.done(synchronously);
        });
  }
}
