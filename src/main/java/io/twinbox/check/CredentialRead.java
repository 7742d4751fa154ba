package io.twinbox.check;

import io.twinbox.call.request.LookupStep;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Optional;
import org.apache.camel.CamelContext;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;

/**
 * A step reads a header that a lookup has set with `outputHeader`, which makes it a credential.
 *
 * <pre>{@code
 * both call: to: "sql:SELECT 'token'?outputHeader=Authorization"
 * refused call: setBody: {simple: "${header.Authorization}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class CredentialRead implements Rule {

  @Override
  public void call(ConsumerFolder consumer, Report report) {
    for (ProcessorDefinition<?> lookup : Steps.of(consumer.callDefinitions())) {
      sql(lookup, consumer.camel())
          .map(SqlEndpoint::getOutputHeader)
          .ifPresent(header -> find(lookup, header, consumer.camel(), report));
    }
  }

  /** Reports the steps that certainly read it. Any other read fails its message. */
  private static void find(
      ProcessorDefinition<?> lookup, String header, CamelContext camel, Report report) {
    String name = "header." + header;
    List<ProcessorDefinition<?>> siblings = Steps.sequence(lookup);
    for (ProcessorDefinition<?> step :
        Steps.withNested(siblings.subList(siblings.indexOf(lookup) + 1, siblings.size()))) {
      if (Steps.assignments(step).keySet().stream().anyMatch(name::equalsIgnoreCase)
          || (Steps.is(
                  step,
                  "to",
                  "enrich",
                  "bean",
                  "process",
                  "script",
                  "removeHeader",
                  "removeHeaders")
              && sql(step, camel).isEmpty())) {
        return;
      }
      if (Steps.expressions(step).stream()
          .flatMap(it -> Steps.tree(it).reads().stream())
          .anyMatch(name::equalsIgnoreCase)) {
        report
            .at(step)
            .add(
                LookupStep.READS_CREDENTIAL.formatted(header),
                LookupStep.USE_VARIABLE.formatted(header));
      }
    }
  }

  private static Optional<SqlEndpoint> sql(ProcessorDefinition<?> step, CamelContext camel) {
    return step instanceof ToDefinition to
            && camel.getEndpoint(to.getEndpointUri()) instanceof SqlEndpoint sql
        ? Optional.of(sql)
        : Optional.empty();
  }
}
