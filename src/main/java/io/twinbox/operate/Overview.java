package io.twinbox.operate;

import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The rows of the operation overview for a topic. The console and the uptime path rely on them. */
public record Overview(String topic, List<Map<String, Object>> facts) {
  private record Topic(String name, List<String> consumers) {
    /** The overview of the empty topic name has every consumer, not only those without a topic. */
    boolean has(Map<String, Object> fact) {
      return !name.isEmpty()
          || consumers.stream().anyMatch(it -> (fact.get("name") + "/").startsWith(it + "/"));
    }
  }

  public static List<Map<String, Object>> read(
      SqlFile file, DataSource database, Environment settings) {
    return new SqlOperations(database, settings).run(file, Map.of(), "twinbox", false).rows();
  }

  /** Reads the overview of every topic in the database, except the given ones. */
  public static List<Overview> except(
      Collection<String> topics, SqlFile file, DataSource database, Environment settings) {
    return JdbcClient.create(database)
        .sql(SqlResources.read("sql/commands/shared/topics.sql"))
        .query(
            (row, n) -> new Topic(row.getString(1), List.of((String[]) row.getArray(2).getArray())))
        .list()
        .stream()
        .filter(topic -> !topics.contains(topic.name))
        .map(topic -> {
          Environment its =
              TopicSettings.with(
                  settings, Map.of("topic.name", topic.name, "twinbox.consumer", ""));
          return new Overview(
              topic.name, read(file, database, its).stream().filter(topic::has).toList());
        })
        .toList();
  }
}
