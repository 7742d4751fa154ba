package io.twinbox.route;

import com.google.common.base.CharMatcher;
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
 * @param summary how it runs and why, which can follow the words "the handler"
 * @param advice whole sentences, or nothing
 * @param readTables see {@link Concurrency#readTables}, also for the next two
 */
public record RunMode(
    Mode mode,
    String summary,
    String advice,
    List<String> readTables,
    boolean readsOtherTables,
    List<String> contestedTables) {

  private static final String SETTING = "spring.datasource.hikari.transaction-isolation";

  private static final String NAME_A_LEVEL =
      "add `%s=TRANSACTION_READ_COMMITTED` to its topic.properties if it locks everything that it checks. Order its rows by a sequence or clock_timestamp() then, because now() is from before the wait for a lock. Write TRANSACTION_SERIALIZABLE instead if neither it nor your application relies on locks (docs/handlers.md#name-a-level)."
          .formatted(SETTING);

  static RunMode of(Concurrency handler, Environment settings) {
    boolean isNamed = TopicSettings.isSet(settings, SETTING);
    Choice choice = isNamed ? named(settings) : handler.choose();
    String how =
        switch (choice.mode()) {
          case READ_COMMITTED -> "runs concurrently at READ COMMITTED";
          case SERIALIZABLE -> "runs concurrently at SERIALIZABLE";
          case ONE_AT_A_TIME -> "runs one message at a time";
          case REFUSED -> "has no safe isolation level";
        };
    String advice =
        switch (choice.mode()) {
          case ONE_AT_A_TIME -> "To run it concurrently, " + NAME_A_LEVEL;
          case REFUSED ->
              "Read that table with FOR UPDATE, or read only its keys. Or " + NAME_A_LEVEL;
          default -> "";
        };
    if (!isNamed && handler.readsBesideLock()) {
      advice +=
          " If you upgrade from 0.13.0, which runs it at SERIALIZABLE, stop that version first.";
    }
    return new RunMode(
        choice.mode(),
        how + ", because " + choice.reason(),
        advice.strip(),
        handler.readTables(choice.mode()),
        handler.readsOtherTables(),
        handler.contestedTables());
  }

  public String description() {
    return advice.isEmpty()
        ? summary
        : summary + ". " + CharMatcher.is('.').trimTrailingFrom(advice);
  }

  private static Choice named(Environment settings) {
    // HikariCP takes a level's name or its number in JDBC.
    int level = UtilityElf.getTransactionIsolation(settings.getProperty(SETTING));
    return new Choice(
        level == Connection.TRANSACTION_SERIALIZABLE ? Mode.SERIALIZABLE : Mode.READ_COMMITTED,
        SETTING + " says so");
  }
}
