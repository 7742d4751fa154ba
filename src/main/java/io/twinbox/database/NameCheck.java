package io.twinbox.database;

import com.google.common.hash.Hashing;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.QueryText;
import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Snapshot;
import io.twinbox.files.SqlText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Stops the startup if renaming a topic, source or consumer would process old events again. */
@Component
@ConditionalOnRouteSet({"consume", "produce", "receive"})
public class NameCheck {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.startup");

  private static final String QUERY = "query.sql";
  private static final String SENDER = "twinbox.receive.source";
  private static final String NEW_TOPIC =
      "topic.name is %s, but %s has used this query or twinbox.source so far, and may read the same table. If the topic was renamed, known events would look new, and be applied again";

  private record Name(String setting, String usedBy, String value) {}

  /** A topic that the database knows, and that may be the current topic before a rename. */
  private record SimilarTopic(String name, boolean hasKnownTables) {}

  private record FirstUnread(String topic, String source, String time, boolean isReplaced) {}

  NameCheck(
      JdbcClient jdbc,
      TwinboxProperties properties,
      Environment settings,
      Optional<TableFinder> finder) {
    String topic = settings.getProperty("topic.name");
    String source = settings.getProperty("twinbox.source");
    boolean produces = properties.routes().contains("produce");
    String query = produces ? query(settings) : "";
    String[] tables = finder.map(it -> it.tablesIn(query)).orElse(List.of()).toArray(String[]::new);
    List<Name> names = new ArrayList<>();
    List<SimilarTopic> similar = new ArrayList<>();
    if (produces) {
      String hash = hash(query);
      similar.addAll(
          jdbc.sql("SELECT * FROM produce_similar_topics(?, ?, ?, ?)")
              .params(topic, source, hash, tables)
              .query(SimilarTopic.class)
              .list());
      names.add(new Name("twinbox.source", topic, source));
      names.add(new Name(QUERY, hash, hash.isEmpty() ? "" : topic));
    }
    if (properties.routes().contains("receive")) {
      jdbc.sql("SELECT twinbox_receive_recall_sources(?)").param(topic).query().singleRow();
      String key = settings.getRequiredProperty("twinbox.receive.key").replace(" ", "");
      names.add(new Name(SENDER, topic, settings.getProperty(SENDER)));
      names.add(new Name("twinbox.receive.key", topic, key));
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
            .query((row, n) -> {
              Name name = new Name(row.getString(1), row.getString(2), row.getString(3));
              return name.setting.equals(QUERY)
                  ? newTopic(jdbc, name, similar)
                  : changed(jdbc, name, row.getString(4));
            })
            .list();
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
    if (produces) {
      jdbc.sql("SELECT produce_record_tables(?, ?, ?)")
          .params(topic, source, tables)
          .query()
          .listOfRows();
      warnOfSkippedRows(jdbc, settings, topic, source, similar);
    }
  }

  /** Only warns, because there may be no rows in the gap, and a backfill can still emit them. */
  private static void warnOfSkippedRows(
      JdbcClient jdbc,
      Environment settings,
      String topic,
      String source,
      List<SimilarTopic> similar) {
    List<FirstUnread> others =
        firstUnread(
            jdbc,
            Stream.concat(Stream.of(topic), similar.stream().map(SimilarTopic::name))
                .toArray(String[]::new));
    if (others.stream().anyMatch(it -> it.topic.equals(topic) && it.source.equals(source))) {
      return;
    }
    for (FirstUnread old : others) {
      Instant from =
          Binder.get(settings).bind("twinbox.produce.from", Instant.class).orElse(Instant.MIN);
      Instant unread = Instant.parse(old.time);
      // The rows of a DATE column are all dated at midnight, so no row lies before the next one.
      Instant day = unread.truncatedTo(ChronoUnit.DAYS);
      boolean isDate = unread.equals(day.plus(1, ChronoUnit.MICROS));
      if (!old.isReplaced && from.isAfter(isDate ? day.plus(1, ChronoUnit.DAYS) : unread)) {
        log.warn(
            "twinbox.produce.from is later than the last row of {} with the source {}. If this query replaces that one, the rows in between are never read. To emit them, run `twinbox backfill --topic={} --source={} --from={} --until={}`",
            old.topic,
            old.source,
            topic,
            source,
            old.time,
            from);
      }
    }
  }

  private static List<FirstUnread> firstUnread(JdbcClient jdbc, String... topics) {
    return jdbc.sql(SqlResources.read("sql/produce/first-unread.sql"))
        .param("topics", topics)
        .query(FirstUnread.class)
        .list();
  }

  /** Returns the renames that would stop `produce` from starting, without recording any name. */
  public static List<Finding> preview(JdbcClient jdbc, Environment settings, TableFinder finder) {
    String query = query(settings);
    return jdbc.sql("SELECT * FROM produce_try_names(?, ?, ?, ?)")
        .params(
            settings.getProperty("topic.name"),
            settings.getProperty("twinbox.source"),
            hash(query),
            finder.tablesIn(query).toArray(String[]::new))
        .query((row, n) -> {
          Name name = new Name(row.getString(1), row.getString(2), row.getString(3));
          // For a renamed topic, tell the user to start `produce` first. The command
          // `accept-name` cannot approve the new name until `produce` has seen it.
          return name.setting.equals(QUERY)
              ? new Finding(
                  NEW_TOPIC.formatted(name.value, row.getString(4)),
                  "Set the name back, or start produce and follow the steps in its error (docs/change-a-running-system.md#change-a-name).")
              : changed(jdbc, name, row.getString(4));
        })
        .list();
  }

  private static String query(Environment settings) {
    Path file = TopicSettings.folder(settings).resolve(QUERY);
    return Snapshot.exists(file) ? new QueryText(file, settings).toString() : "";
  }

  private static String hash(String query) {
    if (query.isEmpty()) {
      return "";
    }
    String text = new SqlText(query, SqlText.Dialect.BIGQUERY).uncommented();
    return Hashing.sha256()
        .hashString(text.replaceAll("[\\s;]", ""), StandardCharsets.UTF_8)
        .toString()
        .substring(0, 16);
  }

  /** Twinbox cannot tell whether the topic is new or renamed, so the error explains both cases. */
  private static Finding newTopic(JdbcClient jdbc, Name name, List<SimilarTopic> similar) {
    String[] topics = similar.stream().map(SimilarTopic::name).toArray(String[]::new);
    String known = String.join(" or ", topics);
    String wait =
        similar.stream().anyMatch(SimilarTopic::hasKnownTables)
            ? ""
            : " If it shares no table with %s, it also starts automatically once that produce has run with this version."
                .formatted(known);
    return new Finding(
        NEW_TOPIC.formatted(name.value, known),
        """
        Choose the case that applies (docs/change-a-running-system.md#change-a-name):
        - It is a second topic, with consumers of its own that should get the old rows too: leave twinbox.produce.from as it is, and run the command below.%s
        - It was renamed: set the name back. To publish to another Pub/Sub topic, set twinbox.dispatch.topic instead.
        - It was renamed, and must keep the new name, or its query has moved here from that topic: %s. Wait until the old name has no scheduled or unpublished events. Then run the command below.
        %s\
        """
            .formatted(wait, skipOldRows(jdbc, topics), accept(name)));
  }

  private static Finding changed(JdbcClient jdbc, Name name, String known) {
    if (name.setting.startsWith("twinbox.receive.")) {
      return new Finding(
          "%s is %s, but the topic %s has used %s so far. A webhook that is sent again would look new, and be applied again"
              .formatted(name.setting, name.value, name.usedBy, known),
          "Write the earlier value (docs/receive-webhooks.md#replace-your-own-receiver). If this sender has not sent the topic's earlier events, %s allows the new value."
              .formatted(accept(name)));
    }
    String condition =
        switch (name.setting) {
          case "twinbox.source" ->
              "If the new source has the same rows, " + skipOldRows(jdbc, name.usedBy);
          case "topic.name" ->
              "If produce has already run under the new name, first erase the copies that it has published, whichever name you keep. Keep the old name as long as it has scheduled or unpublished events";
          default -> "Keep the new value only if no old event can arrive again";
        };
    return new Finding(
        "%s is %s, but %s has used %s so far. Known events would look new, and be applied again"
            .formatted(name.setting, name.value, name.usedBy, known),
        "Set it back, or give a copied folder names of its own. To publish to another Pub/Sub topic, set twinbox.dispatch.topic instead. %s (docs/change-a-running-system.md#change-a-name). Then %s allows the new value."
            .formatted(condition, accept(name)));
  }

  private static String accept(Name name) {
    return "`accept-name --setting='%s' --used-by='%s' --value='%s' --reason=renamed --yes`"
        .formatted(name.setting, name.usedBy, name.value);
  }

  private static String skipOldRows(JdbcClient jdbc, String... topics) {
    List<String> starts =
        firstUnread(jdbc, topics).stream()
            .map(it ->
                "twinbox.produce.from=%s for %s with the source %s"
                    .formatted(it.time, it.topic, it.source))
            .toList();
    return "first stop the old produce after a successful run, and set twinbox.produce.from to just after the last row that it has read"
        + (starts.isEmpty()
            ? ""
            : ". If it has stopped already, that is " + String.join(", or ", starts))
        + ". Never backfill from an earlier time, which would emit the old rows again";
  }
}
