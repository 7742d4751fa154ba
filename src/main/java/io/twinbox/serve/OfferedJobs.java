package io.twinbox.serve;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.Pause;
import io.twinbox.project.Folder;
import io.twinbox.project.RouteSets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tells the database which requests this service takes, so that it can refuse all others. */
final class OfferedJobs {

  private OfferedJobs() {}

  /**
   * Attaches the list to one heartbeat of this process, so that the offer ends with the process.
   */
  static void record(
      Map<Folder, ConfigurableApplicationContext> running, Map<Folder, List<String>> routes) {
    ArrayNode jobs = JsonNodeFactory.instance.arrayNode();
    running.forEach((folder, context) -> {
      Environment own = context.getEnvironment();
      Map<String, String> names =
          Map.of(
              "produce",
              folder.topic() + "/" + own.getProperty("twinbox.source"),
              RouteSets.RECONCILE,
              TopicSettings.reconciledAs(own));
      routes.get(folder).stream()
          .filter(names::containsKey)
          .forEach(job ->
              jobs.addObject()
                  .put("job", job)
                  .put("topic", folder.topic())
                  .put("name", names.get(job)));
    });
    for (ConfigurableApplicationContext context : running.values()) {
      Optional<Pause> heartbeat = context.getBeanProvider(Pause.class).stream().findFirst();
      if (heartbeat.isPresent()) {
        context
            .getBean(JdbcClient.class)
            .sql("UPDATE twinbox_process SET jobs = CAST(? AS jsonb) WHERE id = ? AND jobs IS NULL")
            .params(jobs.toString(), heartbeat.get().process())
            .update();
        return;
      }
    }
  }
}
