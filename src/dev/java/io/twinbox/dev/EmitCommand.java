package io.twinbox.dev;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.command.cli.Selector;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "emit", description = "Emits an event in the local run, and prints the event's id.")
final class EmitCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private RunningProject project;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "The topic's name. Leave it out if you pass --topic")
  private String topic;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description = "The event's payload, usually JSON")
  private String payload;

  @Option(
      names = "--attribute",
      paramLabel = "NAME=VALUE",
      description = "An attribute of the event. Repeat the option to add more")
  private Map<String, String> attributes = new LinkedHashMap<>();

  @Option(
      names = "--ordering-key",
      paramLabel = "KEY",
      description = "Events with the same ordering key stay in order")
  private String orderingKey;

  @Option(
      names = "--event-key",
      paramLabel = "KEY",
      description =
          "Identifies the event. If you emit the same event key twice, there is still only one event")
  private String eventKey;

  private final Environment environment;

  EmitCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException {
    if (Selector.options(environment) != null) {
      // An option has named the topic, so the only positional argument is the payload.
      payload = payload == null ? topic : null;
      topic = environment.getRequiredProperty("topic.name");
    }
    if (payload == null) {
      throw new ParameterException(spec.commandLine(), "Give one topic and one payload");
    }
    try (Connection database = project.connect();
        PreparedStatement put =
            database.prepareStatement("SELECT outbox_put(?, ?, CAST(? AS jsonb), ?, ?)")) {
      put.setString(1, topic);
      put.setString(2, payload);
      put.setString(3, new ObjectMapper().valueToTree(attributes).toString());
      put.setString(4, orderingKey);
      put.setString(5, eventKey);
      try (ResultSet event = put.executeQuery()) {
        event.next();
        spec.commandLine().getOut().println(event.getString(1));
      }
    }
    return 0;
  }
}
