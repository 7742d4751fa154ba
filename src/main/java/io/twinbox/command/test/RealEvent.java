package io.twinbox.command.test;

import com.google.common.base.Utf8;
import io.twinbox.config.KeyProperties;
import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlOperations;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Generates a YAML test from a real event in the database. */
public final class RealEvent {

  private static final DumpSettings YAML =
      DumpSettings.builder()
          .setSchema(TestFile.SCHEMA)
          .setDefaultFlowStyle(FlowStyle.BLOCK)
          .setIndicatorIndent(2)
          .setIndentWithIndicator(true)
          .build();

  private RealEvent() {}

  public static String asTest(String id, DataSource database, Environment settings) {
    List<String> keyParts = KeyProperties.of(settings).parts();
    NamedParameterJdbcTemplate jdbc = new NamedParameterJdbcTemplate(database);
    List<Map<String, Object>> found =
        new TransactionTemplate(new JdbcTransactionManager(database))
            .execute(transaction -> {
              SqlOperations.chooseSources(jdbc, settings);
              return jdbc.queryForList(
                  SqlResources.read("sql/commands/test/event.sql"),
                  SqlOperations.settings(settings).addValue("id", id));
            });
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "There is no event %s. inbox-dead and outbox-dead list ids".formatted(id));
    }
    Map<String, Object> event = new LinkedHashMap<>(found.get(0));
    String reason = (String) event.remove("reason");
    if (!keyParts.contains("message-id")) {
      event.remove("message_id");
    }
    event.values().removeIf(Objects::isNull);
    event.replaceAll((part, value) -> readable(value));
    Map<String, Object> test = new LinkedHashMap<>();
    test.put("name", "Event %s is applied".formatted(id));
    test.put("events", List.of(event));
    test.put("expect", Map.of());
    return (reason == null
            ? ""
            : "# It failed: %s\n".formatted(reason.replaceAll("[\\s\\p{Cc}]+", " ")))
        + new Dump(YAML).dumpToString(List.of(test)).indent(-2);
  }

  private static Object readable(Object value) {
    if (value instanceof byte[] bytes) {
      if (!Utf8.isWellFormed(bytes)) {
        return bytes;
      }
      String text = new String(bytes, StandardCharsets.UTF_8);
      return Rows.read(text).isContainerNode() ? readable(text) : text;
    }
    return Rows.JSON.convertValue(Rows.read((String) value), Object.class);
  }
}
