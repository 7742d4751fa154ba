package io.twinbox.produce;

import io.twinbox.database.SqlResources;
import io.twinbox.pubsub.JsonFields;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Counts how many query rows would be emitted, skipped or rejected, without emitting any. */
public final class Tally implements AutoCloseable {

  public static final Pattern NUMBER =
      Pattern.compile("^[+-]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]{1,3})?$");

  public record Count(String state, long rows, String meaning, String example) {}

  private final NamedParameterJdbcTemplate jdbc;
  private final MapSqlParameterSource parameters;
  private final JsonFields wanted;
  private int pages;

  /**
   * Creates a temporary table for counting a query's events. It keeps only the given {@code fields}
   * of each payload, and after them the amount for a {@link RunLimit}, unless {@code keepsContent}
   * is true.
   */
  public Tally(
      Connection connection, Environment settings, List<String> fields, boolean keepsContent) {
    jdbc = new NamedParameterJdbcTemplate(new SingleConnectionDataSource(connection, true));
    RunLimit limit = RunLimit.of(settings);
    parameters =
        new MapSqlParameterSource("topic", settings.getRequiredProperty("topic.name"))
            .addValue("source", settings.getRequiredProperty("twinbox.source"))
            .addValue("number", NUMBER.pattern())
            .addValue("has_amounts", limit.amount() != null)
            .addValue("keeps_content", keepsContent);
    wanted =
        new JsonFields(
            Stream.concat(
                    fields.stream(), Stream.of(limit.field()).filter(_ -> limit.amount() != null))
                .map(name ->
                    name.matches("(payload|attributes)\\..*|topic_name") ? name : "payload." + name)
                .toList());
    jdbc.getJdbcOperations().execute(statement("create"));
  }

  public void add(Map<String, Object> page) {
    String[] fields =
        new String[wanted.fields().isEmpty() ? 0 : ((byte[][]) page.get("payload")).length];
    Arrays.setAll(fields, row -> fields(page, row));
    jdbc.update(
        statement("add"),
        parameters.addValues(page).addValue("fields", fields).addValue("page", ++pages));
  }

  private String fields(Map<String, Object> page, int row) {
    Map<String, Object> values = new HashMap<>(Map.of("topic_name", parameters.getValue("topic")));
    if (page.get("topic_name") instanceof String[] topics && topics[row] != null) {
      values.put("topic_name", topics[row]);
    }
    if (page.get("payload") instanceof byte[][] payloads && payloads[row] != null) {
      values.putAll(wanted.in("payload", new ByteArrayInputStream(payloads[row])));
    }
    if (page.get("attributes") instanceof String[] attributes && attributes[row] != null) {
      values.putAll(
          wanted.in(
              "attributes",
              new ByteArrayInputStream(attributes[row].getBytes(StandardCharsets.UTF_8))));
    }
    return wanted.fields().stream()
        .map(name -> values.getOrDefault(name, "").toString())
        .map(value -> value.replace("\\", "\\\\").replace("\"", "\\\"").replace('\0', ' '))
        .map(value -> value.isEmpty() ? "NULL" : '"' + value + '"')
        .collect(Collectors.joining(",", "{", "}"));
  }

  /** Counts the query's rows by state, such as new or rejected. The state "new" comes first. */
  public List<Count> count() {
    return jdbc.query(statement("count"), new DataClassRowMapper<>(Count.class));
  }

  public RunSize size() {
    return jdbc.queryForObject(statement("size"), parameters, RunSize.ROW);
  }

  public static String statement(String name) {
    return SqlResources.read("sql/commands/preview/" + name + ".sql");
  }

  @Override
  public void close() {
    jdbc.getJdbcOperations().execute("DROP TABLE pg_temp.previewed CASCADE");
  }
}
