package io.twinbox.route;

import com.zaxxer.hikari.util.UtilityElf;
import io.twinbox.config.TopicSettings;
import io.twinbox.route.sql.tree.Concurrency;
import io.twinbox.route.sql.tree.Concurrency.Choice;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.sql.Connection;
import java.util.List;
import org.springframework.core.env.Environment;

/**
 * How a consumer's handler runs beside its other messages.
 *
 * @param description a sentence for {@code check} and the log, which begins with "runs"
 * @param readTables see {@link Concurrency#readTables}. This and the next two are computed once
 */
public record RunMode(
    Mode mode,
    String description,
    List<String> readTables,
    boolean readsOtherTables,
    List<String> contestedTables,
    Concurrency handler) {

  private static final String SETTING = "spring.datasource.hikari.transaction-isolation";

  static RunMode of(Concurrency handler, Environment settings) {
    Choice choice = TopicSettings.isSet(settings, SETTING) ? named(settings) : handler.choose();
    String description =
        switch (choice.mode()) {
          case READ_COMMITTED -> "runs concurrently at READ COMMITTED, because %s";
          case SERIALIZABLE -> "runs concurrently at SERIALIZABLE, because %s";
          case ONE_AT_A_TIME ->
              "runs one message at a time, because %1$s. To run it concurrently, add `%2$s=TRANSACTION_SERIALIZABLE` to its topic.properties. Write TRANSACTION_READ_COMMITTED instead if it locks everything that it checks, or has to wait for your application's locks (docs/handlers.md#concurrent-messages)";
        };
    return new RunMode(
        choice.mode(),
        description.formatted(choice.reason(), SETTING),
        handler.readTables(choice.mode()),
        handler.readsOtherTables(),
        handler.contestedTables(),
        handler);
  }

  private static Choice named(Environment settings) {
    // HikariCP takes a level's name or its number in JDBC.
    int level = UtilityElf.getTransactionIsolation(settings.getProperty(SETTING));
    return new Choice(
        level == Connection.TRANSACTION_SERIALIZABLE ? Mode.SERIALIZABLE : Mode.READ_COMMITTED,
        SETTING + " says so");
  }
}
