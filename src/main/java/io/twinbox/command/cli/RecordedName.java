package io.twinbox.command.cli;

import io.twinbox.database.SqlResources;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * A topic or a consumer that has run in a database.
 *
 * @param kind topic or consumer
 * @param topic empty if it is not certain
 * @param source that of the topic's query; empty if it is not certain
 * @param keyParts null if they are not certain
 */
public record RecordedName(String kind, String name, String topic, String source, String keyParts) {
  /** With two databases, consumers come from the inbox's first, and topics from the outbox's. */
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
        .sql(SqlResources.read("sql/select/names.sql"))
        .query(RecordedName.class)
        .list();
  }
}
