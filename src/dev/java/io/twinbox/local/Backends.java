package io.twinbox.local;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.pubsub.Behaviour;
import io.twinbox.local.pubsub.LocalPubSub;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.local.schema.TeamSchema;
import io.twinbox.local.schema.ThrowawayServer;
import io.twinbox.project.Folder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The PostgreSQL, Pub/Sub, BigQuery and payment provider that a local run uses. */
public final class Backends implements AutoCloseable {

  public static final String PROJECT = "local";

  private static final double DUPLICATE_RATE = 0.05;

  /** The embedded PostgreSQL, or null if the run uses the team's development server. */
  public final LocalPostgres postgres;

  private final ThrowawayServer server;
  private final String database;
  public final JdbcTemplate jdbc;

  /** Delivers some messages twice, and counts all deliveries. */
  private final class Duplicates implements Behaviour {
    @Override
    public boolean redeliversAcknowledged(PubsubMessage message) {
      return Behaviour.isIn(DUPLICATE_RATE, 1, message);
    }

    @Override
    public void count(Event event) {
      deliveries.add(event == Event.DELIVERED ? 1 : 0);
    }
  }

  final LongAdder deliveries = new LongAdder();
  public final LocalPubSub pubSub = new LocalPubSub(new Duplicates(), server -> {});
  public final LocalProvider provider = new LocalProvider(0);

  /** The BigQuery stand-in, or null if the local run executes no query. */
  public final LocalBigQuery bigQuery;

  /** Starts the local servers. PostgreSQL is started only if {@code devServer} is null. */
  Backends(int port, String devServer, boolean needsBigQuery) {
    bigQuery = needsBigQuery ? LocalBigQuery.start(PROJECT) : null;
    postgres = devServer == null ? LocalPostgres.start(port) : null;
    server =
        new ThrowawayServer(postgres == null ? devServer : postgres.psqlUrl(), postgres == null);
    database = postgres == null ? server.create() : "postgres";
    jdbc =
        new JdbcTemplate(
            new DriverManagerDataSource(url(), LocalPostgres.USER, LocalPostgres.PASSWORD));
  }

  void prepare(List<Folder> folders, Consumer<String> notes) {
    createTables(folders.stream().map(Folder::dir).toList());
    if (bigQuery != null) {
      SourceTables.load(
          folders.stream().filter(f -> f.has("query.sql")).map(Folder::dir).toList(),
          bigQuery,
          notes);
      jdbc.execute(
          "ALTER DATABASE %s SET twinbox.local_bigquery = '%s'"
              .formatted(database, bigQuery.url()));
    }
    folders.stream()
        .map(Folder::pubSubTopic)
        .filter(topic -> !topic.isEmpty())
        .distinct()
        .forEach(topic -> pubSub.createTopic(PROJECT, topic));
    for (Folder folder : folders) {
      // A consumer may lack a subscription if --twinbox.routes leaves it out.
      if (folder.isConsumer() && !folder.subscription().isEmpty()) {
        pubSub.createSubscription(
            Subscription.newBuilder()
                .setName(path("subscriptions", folder.subscription()))
                .setTopic(path("topics", folder.pubSubTopic()))
                .setEnableMessageOrdering(true)
                .build());
      }
    }
  }

  /** Returns the BigQuery stand-in's URL, which a local run stores in its database, or null. */
  public static String bigQueryOf(DataSource database) {
    return new JdbcTemplate(database)
        .queryForObject("SELECT current_setting('twinbox.local_bigquery', true)", String.class);
  }

  private void createTables(List<Path> dirs) {
    Set<Path> seen = new HashSet<>();
    List<Path> files =
        dirs.stream()
            .flatMap(dir -> Folders.tables(dir).stream())
            .filter(file -> seen.add(Folders.absolute(file)))
            .toList();
    TeamSchema schema = new TeamSchema(files, server);
    Flyway.configure()
        .dataSource(jdbc.getDataSource())
        .schemas(schema.home())
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .load()
        .migrate();
    jdbc.execute(
        "SET search_path = \"%s\"; ".formatted(schema.home())
            + SqlResources.read("io/twinbox/local/share-queries.sql"));
    try {
      schema.loadInto(database);
    } catch (IllegalArgumentException e) {
      throw e.getMessage().contains("already exists")
          ? new IllegalArgumentException(
              e.getMessage()
                  + ". In this run, all consumers share one database. Rename the object, or move it to a business-tables.sql in a folder above those that share it.",
              e)
          : e;
    }
  }

  private static String path(String kind, String name) {
    return "projects/%s/%s/%s".formatted(PROJECT, kind, name);
  }

  int backlog(Folder consumer) {
    return pubSub.backlog(path("subscriptions", consumer.subscription()));
  }

  /** Returns the settings that point Twinbox at these backends, and never at Google's services. */
  Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("google.cloud.project", PROJECT);
    settings.put("twinbox.dispatch.topic", "${topic.name}");
    settings.put("pubsub.emulator.host", pubSub.endpoint());
    if (bigQuery != null) {
      settings.put("bigquery.emulator.host", bigQuery.url());
    }
    settings.put("spring.datasource.url", url());
    settings.put("spring.datasource.username", LocalPostgres.USER);
    settings.put("spring.datasource.password", LocalPostgres.PASSWORD);
    return settings;
  }

  /**
   * Returns the JDBC URL of the local run's database. For a team's development server, the URL
   * includes a user and password, which override the embedded PostgreSQL's default login.
   */
  String url() {
    return postgres == null ? server.url(database) : postgres.url();
  }

  public String psql() {
    return "psql " + (postgres == null ? server.psqlUrl(database) : postgres.psqlUrl());
  }

  @Override
  public void close() {
    provider.close();
    if (bigQuery != null) {
      bigQuery.close();
    }
    pubSub.close();
    server.close();
    if (postgres != null) {
      postgres.close();
    }
  }
}
