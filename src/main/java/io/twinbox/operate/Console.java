package io.twinbox.operate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.config.OwnVariables;
import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.Route;
import org.springframework.core.env.Environment;
import org.springframework.jmx.export.annotation.ManagedOperation;
import org.springframework.jmx.export.annotation.ManagedResource;

/** The JMX backend of the web console (hawtio-static/twinbox). Arguments and results are JSON. */
@ManagedResource(objectName = "io.twinbox:type=Console", description = "Serves the Twinbox console")
public class Console {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Matches SQL that applies to a single consumer, and not to all consumers of the topic. */
  private static final Pattern FOR_CONSUMER =
      Pattern.compile("(?<!twinbox_consumers\\(:topic, ):consumer\\b");

  /** Matches the endpoints of the routes that a folder defines or may edit. */
  private static final Pattern LINKED =
      Pattern.compile("direct://(handle|call|produce|publish)(\\?.*)?");

  private final CamelContext camel;
  private final Collection<SqlFile> files;
  private final SqlOperations operations;
  private final DataSource dataSource;
  private final Environment environment;

  Console(DataSource dataSource, Environment environment, CamelContext camel) {
    this.camel = camel;
    this.files = SqlFile.readAll("operation", environment);
    this.operations = SqlOperations.ofService(dataSource, environment);
    this.dataSource = dataSource;
    this.environment = environment;
  }

  @ManagedOperation(description = "Returns the settings and the operations")
  public String describe() throws JsonProcessingException {
    return JSON.writeValueAsString(
        Map.of(
            "topic",
            environment.getProperty("topic.name", ""),
            "consumer",
            environment.getProperty("twinbox.consumer", ""),
            "takesRequests",
            OwnVariables.areRead(environment),
            "viewOnly",
            Viewer.isCurrentUser(),
            "showPayloads",
            operations.showsPayloads(),
            "camel",
            Objects.toString(camel.getManagementName(), ""),
            "routes",
            linkedRoutes(),
            "operations",
            files.stream().map(Console::describe).toList()));
  }

  /** Returns route ids by the name of their endpoint, because a handler can have any id. */
  private Map<String, String> linkedRoutes() {
    Map<String, String> ids = new HashMap<>();
    for (Route route : camel.getRoutes()) {
      Matcher endpoint = LINKED.matcher(route.getEndpoint().getEndpointUri());
      if (endpoint.matches()) {
        ids.put(endpoint.group(1), route.getId());
      }
    }
    return ids;
  }

  private static Map<String, Object> describe(SqlFile file) {
    return Map.of(
        "name",
        file.name(),
        "description",
        file.description(),
        "fields",
        file.fields(),
        "builtIn",
        file.isBuiltIn(),
        "stateNames",
        StateName.of(file),
        "refused",
        Viewer.isRefused(file),
        "forConsumer",
        FOR_CONSUMER.matcher(file.sql()).find());
  }

  /**
   * Runs an operation for a consumer, or for this process's consumer if the name is empty. Returns
   * JSON: a {@link SqlOperations.Result}, or an object with the field {@code error}.
   */
  @ManagedOperation(description = "Runs an operation, as a dry run unless commit is true")
  public String run(String operation, String arguments, String consumer, boolean commit)
      throws JsonProcessingException {
    try {
      Map<String, String> values = JSON.readValue(arguments, new TypeReference<>() {});

      SqlFile file = SqlFile.named(operation, files);
      return JSON.writeValueAsString(
          Viewer.guard(
              file,
              dataSource,
              () ->
                  operations
                      .forConsumer(consumer)
                      .run(file, values, JmxOperations.login(), commit)));
    } catch (RuntimeException e) {
      return error(e);
    }
  }

  @ManagedOperation(description = "Returns the overview of each other topic in the database")
  public String otherTopics() throws JsonProcessingException {
    try {
      List<String> own = List.of(environment.getProperty("topic.name", ""));
      List<Overview> rows =
          Overview.except(own, SqlFile.named("overview", files), dataSource, environment);
      return JSON.writeValueAsString(Map.of("rows", rows));
    } catch (RuntimeException e) {
      return error(e);
    }
  }

  private static String error(RuntimeException e) throws JsonProcessingException {
    if (SqlState.isLockTimeout(e)) {
      return JSON.writeValueAsString(
          Map.of(
              "error",
              "Another transaction has locked these rows, so nothing was changed. Try again."));
    }
    boolean unavailable = SqlState.isTransient(e);
    // For an outage, show the underlying cause. The pool only says that it has no connection.
    String error = unavailable ? Causes.describe(e) : SqlOperations.message(e);
    return JSON.writeValueAsString(Map.of("error", error, "unavailable", unavailable));
  }
}
