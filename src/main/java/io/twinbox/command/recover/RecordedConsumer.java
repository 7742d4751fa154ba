package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/**
 * A consumer's settings as recorded in the database. The command {@code restore} reads them there,
 * because its pod lacks the other consumers' files.
 *
 * @param topic the consumer's topic, or null if none or several are recorded
 * @param keyParts the fields of the message key, or null if none or several keys are recorded
 * @param repeatCall twinbox.consume.repeat-call, or null if the consumer is not known to make calls
 * @param hasBegun whether the consumer had applied any message at the time of the backup
 */
record RecordedConsumer(
    String name, String topic, String keyParts, String repeatCall, boolean hasBegun) {

  static List<RecordedConsumer> in(RestoredDatabase database) {
    return database
        .jdbc()
        .query(LostEvents.statement("consumers"), new DataClassRowMapper<>(RecordedConsumer.class));
  }

  boolean isCertain() {
    return topic != null && keyParts != null;
  }

  MapSqlParameterSource addTo(MapSqlParameterSource parameters) {
    return parameters
        .addValue("consumer", name)
        .addValue("topic", topic)
        .addValue("key_parts", keyParts)
        .addValue("repeat_call", repeatCall, Types.OTHER);
  }

  /**
   * Copies from the outbox the events that this consumer lost when its database was restored.
   * Copies nothing if it is unclear which events the consumer should have. An operator must then
   * decide.
   *
   * @param other another database that may have the topic's outbox, or null
   * @return the reason why the events were not stored, or null on success
   */
  String store(LostEvents lost, RestoredDatabase own, RestoredDatabase other, Environment settings)
      throws SQLException, IOException {
    if (!isCertain() || keyParts.contains("message-id")) {
      return "its topic or its message key (twinbox.consume.key) does not show which events belong to it. Run its commands in its folder or its maintain pod";
    }
    RestoredDatabase outbox = own.findOutbox(topic, other);
    if (outbox == null) {
      return "the outbox of %s is not in this database. If it is in another one, its command needs both (docs/restore-special-cases.md#two-databases)"
          .formatted(topic);
    }
    Databases databases =
        new Databases(TopicSettings.with(settings, Map.of("twinbox.consumer", name)));
    if (lost.store(outbox, databases, null, batch -> hasBegun && !batch.hasOld())) {
      return null;
    }
    return (hasBegun
            ? "it lacks events from before the backup"
            : "it had applied nothing at the time of the backup")
        + ". If it should have every event of its topic, run its commands as they are. Otherwise add --attributes for its subscription's filter, or --from for the time when the subscription was created. If the consumer was given a history since the backup, run inbox-history again first";
  }
}
