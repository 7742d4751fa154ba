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
 * @param description what {@code check} and the log say after "the handler"
 * @param readTables see {@link Concurrency#readTables}, also for the next two
 */
public record RunMode(
    Mode mode,
    String description,
    List<String> readTables,
    boolean readsOtherTables,
    List<String> contestedTables) {

  private static final String SETTING = "spring.datasource.hikari.transaction-isolation";

  private static final String READ_COMMITTED_FITS =
      "if it locks everything that it checks, and orders its rows by a sequence or clock_timestamp(), because now() is from before the wait for a lock";

  static RunMode of(Concurrency handler, Environment settings) {
    boolean isNamed = TopicSettings.isSet(settings, SETTING);
    Choice choice = isNamed ? named(settings) : handler.choose();
    String description =
        switch (choice.mode()) {
          case READ_COMMITTED -> "runs concurrently at READ COMMITTED, because %s";
          case SERIALIZABLE -> "runs concurrently at SERIALIZABLE, because %s";
          case ONE_AT_A_TIME ->
              "runs one message at a time, because %s. To run it concurrently, add `%s=TRANSACTION_READ_COMMITTED` to its topic.properties %s. Write TRANSACTION_SERIALIZABLE instead if it never has to see what it has waited for (docs/handlers.md#concurrent-messages)";
          case REFUSED ->
              "has no safe isolation level, because %s. At SERIALIZABLE, it would miss what the lock has waited for, and at READ COMMITTED, it could act on a value that has changed since. Read that table with FOR UPDATE, or only its keys. Or add `%s=TRANSACTION_READ_COMMITTED` to its topic.properties %s. Write TRANSACTION_SERIALIZABLE instead if it never has to see what it has waited for (docs/handlers.md#concurrent-messages)";
        };
    if (!isNamed && handler.readsBesideLock()) {
      description +=
          ". Stop this consumer's processes of 0.13.0 first, which run it at SERIALIZABLE";
    }
    return new RunMode(
        choice.mode(),
        description.formatted(choice.reason(), SETTING, READ_COMMITTED_FITS),
        handler.readTables(choice.mode()),
        handler.readsOtherTables(),
        handler.contestedTables());
  }

  private static Choice named(Environment settings) {
    // HikariCP takes a level's name or its number in JDBC.
    int level = UtilityElf.getTransactionIsolation(settings.getProperty(SETTING));
    return new Choice(
        level == Connection.TRANSACTION_SERIALIZABLE ? Mode.SERIALIZABLE : Mode.READ_COMMITTED,
        SETTING + " says so");
  }
}
