package io.twinbox.route;

import java.sql.Connection;
import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;

/**
 * The steps of a handler, a call or a copy of a built-in route that could be loaded.
 *
 * @param database parses the statements, or is null if there is none to ask
 */
public record LoadedSteps(
    CamelContext camel,
    List<ProcessorDefinition<?>> steps,
    List<Statement> statements,
    Connection database) {}
