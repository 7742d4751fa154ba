package io.twinbox.command;

import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/**
 * A consumer of a restored database, as far as that knows it. A pod has only its own folder.
 *
 * @param topic null if it is not certain
 * @param keyParts null if they are not certain
 * @param repeatCall null if it is not known to make calls
 * @param hasBegun whether it had applied anything at the time of the backup
 */
record HeldConsumer(
    String name, String topic, String keyParts, String repeatCall, boolean hasBegun) {

  /**
   * @param summary what happens to its messages
   * @param problem why its lost events are not stored, or null
   */
  record Result(List<Map<String, Object>> summary, String problem) {}

  static List<HeldConsumer> in(RestoredDatabase database) {
    return database
        .jdbc()
        .query(LostEvents.statement("consumers"), new DataClassRowMapper<>(HeldConsumer.class));
  }

  /**
   * Stores its lost events, unless only an operator can tell which those are.
   *
   * @param other another database that may have its topic's outbox, or null
   */
  Result restore(
      RestoredDatabase inbox,
      RestoredDatabase other,
      Environment settings,
      String reason,
      Heartbeat progress)
      throws SQLException, IOException {
    MapSqlParameterSource parameters =
        new MapSqlParameterSource(Map.of("consumer", name, "attributes", "{}", "reason", reason))
            .addValue("topic", topic)
            .addValue("key_parts", keyParts)
            .addValue("backup", inbox.backup(), Types.OTHER)
            .addValue("stopped", null, Types.OTHER)
            .addValue("repeat_call", repeatCall, Types.OTHER);
    LostEvents lost = new LostEvents(inbox, parameters, progress);
    Databases databases =
        new Databases(TopicSettings.with(settings, Map.of("twinbox.consumer", name)));
    String problem = store(lost, findOutbox(inbox, other), databases);
    lost.putInDoubt();
    return new Result(lost.summary(), problem);
  }

  private String store(LostEvents lost, RestoredDatabase outbox, Databases databases)
      throws SQLException, IOException {
    if (topic == null || keyParts == null || keyParts.contains("message-id")) {
      return "its topic or its key (twinbox.consume.key) does not tell which events are its own";
    } else if (outbox == null) {
      return "the outbox of %s is not in this database. If it is in another one, the command needs both (docs/restore.md#two-databases)"
          .formatted(topic);
    } else if (lost.store(outbox, databases, null, batch -> hasBegun && !batch.hasOld())) {
      return null;
    }
    return (hasBegun
            ? "it lacks events from before the backup"
            : "it had applied nothing at the time of the backup")
        + ". If it has got a history since, run inbox-history again first. Add --attributes if its subscription has a filter, and --from if that was created in the last 7 days before the backup, or later";
  }

  /** Every database has the tables of an outbox. */
  private RestoredDatabase findOutbox(RestoredDatabase own, RestoredDatabase other) {
    if (topic == null) {
      return null;
    }
    Map<String, String> parameters = Map.of("topic", topic);
    return Stream.of(LostEvents.statement("has-topic"), "SELECT twinbox_has_run('outbox', :topic)")
        .flatMap(
            test ->
                Stream.concat(Stream.ofNullable(other), Stream.of(own))
                    .filter(
                        database ->
                            database.jdbc().queryForObject(test, parameters, Boolean.class)))
        .findFirst()
        .orElse(null);
  }
}
