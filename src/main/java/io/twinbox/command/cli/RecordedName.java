package io.twinbox.command.cli;

import io.twinbox.database.SqlResources;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * A topic or a consumer, as its processes have recorded it in the database.
 *
 * @param kind "topic" or "consumer"
 * @param topic the topic's name, or empty if uncertain
 * @param source the twinbox.source of the topic's query, or empty if uncertain
 * @param keyParts the fields that form the message key, or null if uncertain
 */
public record RecordedName(String kind, String name, String topic, String source, String keyParts) {
  /** Lists the known topics and consumers. For each, the entry from its own database is first. */
  public static List<RecordedName> in(Databases databases) throws SQLException {
    List<RecordedName> names = new ArrayList<>(in(databases.primary()));
    if (databases.hasSeparateInbox()) {
      in(databases.inbox())
          .forEach(it -> names.add(it.kind.equals("topic") ? names.size() : 0, it));
    }
    return names;
  }

  private static List<RecordedName> in(DataSource database) {
    return JdbcClient.create(database)
        .sql(SqlResources.read("sql/commands/shared/names.sql"))
        .query(RecordedName.class)
        .list();
  }
}
