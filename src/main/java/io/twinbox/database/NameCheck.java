package io.twinbox.database;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Refuses to start with a name that would make known events look new. */
@Component
@ConditionalOnRouteSet({"consume", "produce"})
class NameCheck {

  private record Name(String setting, String usedBy, String value) {}

  NameCheck(JdbcClient jdbc, TwinboxProperties properties, Environment settings) {
    String topic = settings.getProperty("topic.name");
    List<Name> names = new ArrayList<>();
    if (properties.routes().contains("produce")) {
      names.add(new Name("twinbox.source", topic, settings.getProperty("twinbox.source")));
    }
    if (properties.routes().contains("consume")) {
      String consumer = settings.getProperty("twinbox.consumer");
      String subscription =
          settings.resolvePlaceholders(
              "projects/${google.cloud.project}/subscriptions/${subscription.name}");
      String key = String.join(",", KeyProperties.of(settings).parts());
      names.add(new Name("topic.name", consumer, topic));
      names.add(new Name("twinbox.consume.key", consumer, key));
      names.add(new Name("twinbox.consumer", subscription, consumer));
    }
    List<Finding> findings =
        jdbc.sql("SELECT * FROM twinbox_use_names(?, ?, ?)")
            .param(names.stream().map(Name::setting).toArray(String[]::new))
            .param(names.stream().map(Name::usedBy).toArray(String[]::new))
            .param(names.stream().map(Name::value).toArray(String[]::new))
            .query(
                (row, n) ->
                    finding(
                        new Name(row.getString(1), row.getString(2), row.getString(3)),
                        row.getString(4)))
            .list();
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
  }

  private static Finding finding(Name name, String known) {
    return new Finding(
        "%s is %s, but %s has used %s so far. Known events would look new, and take effect again"
            .formatted(name.setting, name.value, name.usedBy, known),
        "Set it back, or give a copied folder names of its own. To publish to another Pub/Sub topic, set twinbox.dispatch.topic instead. If the change is meant, read docs/add-a-topic.md#change-a-name, and run `accept-name --setting='%s' --used-by='%s' --value='%s' --reason=WHY --yes`."
            .formatted(name.setting, name.usedBy, name.value));
  }
}
