package io.twinbox.call.walk;

import io.twinbox.call.request.Assignments;
import io.twinbox.call.request.LookupStep;
import io.twinbox.errors.Finding;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Optional;
import org.apache.camel.CamelContext;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;

/**
 * Finds route steps that read a credential header, which is a header that an SQL step has set with
 * the option {@code outputHeader}. A route may send such a header, but must not read it.
 */
record CredentialReads(CamelContext camel, List<ProcessorDefinition<?>> steps) {

  List<Finding> find() {
    return steps.stream()
        .flatMap(step ->
            sql(step).map(SqlEndpoint::getOutputHeader).map(header -> find(step, header)).stream())
        .flatMap(List::stream)
        .toList();
  }

  /** Reports the steps that certainly read it. Any other read fails its message. */
  private List<Finding> find(ProcessorDefinition<?> lookup, String header) {
    String name = "header." + header;
    List<ProcessorDefinition<?>> siblings = Steps.sequence(lookup);
    return Steps.withNested(siblings.subList(siblings.indexOf(lookup) + 1, siblings.size()))
        .stream()
        .takeWhile(step -> !mayReplace(step, name))
        .filter(step ->
            Steps.expressions(step).stream()
                .filter(expression -> !"constant".equals(expression.getLanguage()))
                .flatMap(expression -> Assignments.readBy(expression).stream())
                .anyMatch(name::equalsIgnoreCase))
        .map(step ->
            Finding.at(
                step,
                LookupStep.READS_CREDENTIAL.formatted(header),
                LookupStep.USE_VARIABLE.formatted(header)))
        .toList();
  }

  private boolean mayReplace(ProcessorDefinition<?> step, String name) {
    return Steps.assignments(step).keySet().stream().anyMatch(name::equalsIgnoreCase)
        || (step.getShortName().matches("to|enrich|bean|process|script|removeHeaders?")
            && sql(step).isEmpty());
  }

  private Optional<SqlEndpoint> sql(ProcessorDefinition<?> step) {
    return step instanceof ToDefinition to
            && camel.getEndpoint(to.getEndpointUri()) instanceof SqlEndpoint sql
        ? Optional.of(sql)
        : Optional.empty();
  }
}
