package io.twinbox.command.cli;

import io.twinbox.database.SqlResources;
import io.twinbox.operate.Trait;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The database, and the topic or consumer, that an operation is meant for. Every database has all
 * tables, so in the wrong database an operation would succeed and do nothing.
 *
 * @param side the outbox's or the inbox's database, or null if the operation uses both
 * @param name the consumer (for the inbox) or the topic (for the outbox), or empty
 */
public record Target(String operation, Side side, String name) {

  /** The two databases. The constants are in lower case because they are values of --database. */
  public enum Side {
    outbox,
    inbox;

    public DataSource in(Databases databases) throws SQLException {
      return this == inbox ? databases.inbox() : databases.primary();
    }

    public Side other() {
      return this == inbox ? outbox : inbox;
    }
  }

  private static final Set<String> NAMES_OF_CONSUME =
      Set.of("topic.name", "twinbox.consumer", "twinbox.consume.key");

  /** Finds where an operation runs. {@code chosen} is the value of {@code --database}, or null. */
  public static Target of(
      String operation, Map<String, String> arguments, Side chosen, Environment settings) {
    String consumer = settings.getProperty("twinbox.consumer", "");
    Target topic = new Target(operation, Side.outbox, settings.getProperty("topic.name", ""));
    if (Trait.BOTH.appliesTo(operation)) {
      return new Target(operation, null, "");
    } else if (operation.equals("pause") || operation.equals("resume")) {
      return Objects.requireNonNullElse(arguments.get("part"), "consume").equals("consume")
          ? new Target(
              operation, Side.inbox, Objects.requireNonNullElse(arguments.get("name"), consumer))
          : topic;
    } else if (operation.equals("erase")) {
      return chosen == Side.outbox || consumer.isEmpty()
          ? topic
          : new Target(operation, Side.inbox, consumer);
    } else if (operation.equals("accept-name")) {
      boolean ofConsume = NAMES_OF_CONSUME.contains(Objects.toString(arguments.get("setting")));
      return new Target(operation, ofConsume ? Side.inbox : Side.outbox, "");
    } else if (operation.equals("request-run")) {
      boolean ofConsumer = "reconcile".equals(arguments.get("job")) && !consumer.isEmpty();
      return new Target(operation, ofConsumer ? Side.inbox : Side.outbox, "");
    } else if (operation.equals("retire") && arguments.get("name") != null) {
      return new Target(
          operation, arguments.get("name").contains("/") ? Side.outbox : Side.inbox, "");
    } else if (Trait.INBOX.appliesTo(operation)) {
      return new Target(operation, Side.inbox, consumer);
    } else if (Trait.OUTBOX.appliesTo(operation)) {
      return topic;
    }
    // A user-defined operation runs in the inbox's database if a consumer is selected.
    return new Target(operation, consumer.isEmpty() ? Side.outbox : Side.inbox, "");
  }

  /** Whether it is certain that this topic or consumer has never run in the database. */
  public boolean hasNeverRunIn(DataSource database) {
    try {
      return !name.isEmpty()
          && !JdbcClient.create(database)
              .sql(SqlResources.read("sql/commands/shared/has-run.sql"))
              .params(Map.of("side", side.name(), "name", name, "operation", operation))
              .query(Boolean.class)
              .single();
    } catch (PermissionDeniedDataAccessException | BadSqlGrammarException e) {
      // A read-only user may lack permission for this check, so let the command proceed.
      return false;
    }
  }

  public String describe() {
    return "%s '%s'".formatted(side == Side.inbox ? "consumer" : "topic", name);
  }
}
