package io.twinbox.bench;

import com.google.api.core.ApiFuture;
import com.google.api.core.ApiFutures;
import com.google.api.gax.batching.BatchingSettings;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.cloud.pubsub.v1.Publisher;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import com.google.protobuf.UnsafeByteOperations;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.ManagedChannelBuilder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Typical hand-written outbox dispatchers, as a baseline. They use one table with an index of
 * unpublished events, and neither keep events in order nor handle events that Pub/Sub rejects.
 */
final class PlainJdbc {

  enum Style {
    /**
     * Two threads each reserve many events, publish them in batches, and mark them as published
     * with one statement. A reservation (lease) is a timestamp in the event's row, before which no
     * other process may take the event.
     */
    LEASES,
    /** Claims, publishes and records a batch in one transaction with row locks, as Twinbox does. */
    LOCKS
  }

  static final String TABLE =
      """
      CREATE TABLE plain_outbox (
        id           uuid PRIMARY KEY DEFAULT gen_random_uuid(),
        payload      bytea NOT NULL,
        attributes   jsonb NOT NULL,
        due_at       timestamptz NOT NULL DEFAULT now(),
        published_at timestamptz,
        message_id   text
      );
      CREATE INDEX ON plain_outbox (due_at) WHERE published_at IS NULL;
      """;

  private static final String LEASE =
      """
      WITH due AS MATERIALIZED (
        SELECT id
        FROM plain_outbox
        WHERE published_at IS NULL AND due_at <= now()
        ORDER BY due_at
        LIMIT ?
        FOR UPDATE SKIP LOCKED)
      UPDATE plain_outbox AS o
      SET due_at = now() + interval '1 minute'
      FROM due
      WHERE o.id = due.id
      RETURNING o.id, o.payload, o.attributes ->> 'type'
      """;

  private static final String LOCK =
      """
      SELECT id, payload, attributes ->> 'type'
      FROM plain_outbox
      WHERE published_at IS NULL AND due_at <= now()
      ORDER BY due_at
      LIMIT ?
      FOR UPDATE SKIP LOCKED
      """;

  private static final String RECORD =
      """
      UPDATE plain_outbox AS o
      SET published_at = now(), message_id = p.message_id
      FROM unnest(CAST(? AS uuid[]), CAST(? AS text[])) AS p (id, message_id)
      WHERE o.id = p.id
      """;

  private final String databaseUrl;
  private final int claimSize;
  private final Style style;
  private final Publisher publisher;

  private PlainJdbc(String databaseUrl, String pubSub, Style style, int claimSize)
      throws Exception {
    this.databaseUrl = databaseUrl;
    this.claimSize = claimSize;
    this.style = style;
    this.publisher =
        Publisher.newBuilder("projects/local/topics/orders")
            .setCredentialsProvider(NoCredentialsProvider.create())
            .setChannelProvider(
                TopicAdminSettings.defaultGrpcTransportProviderBuilder()
                    .setEndpoint(pubSub)
                    .setChannelConfigurator(ManagedChannelBuilder::usePlaintext)
                    .build())
            .setBatchingSettings(
                BatchingSettings.newBuilder()
                    .setElementCountThreshold(Math.max(1, claimSize / 2L))
                    .setRequestByteThreshold(Math.max(1_000_000L, 2_000L * claimSize))
                    .setDelayThresholdDuration(Duration.ofMillis(5))
                    .build())
            .build();
  }

  public static void main(String[] arguments) throws Exception {
    PlainJdbc dispatcher =
        new PlainJdbc(
            arguments[0],
            arguments[1],
            Style.valueOf(arguments[2]),
            Integer.parseInt(arguments[3]));
    for (int i = 0; i < 2; i++) {
      new Thread(dispatcher::run).start();
    }
  }

  private void run() {
    try (Connection database = DriverManager.getConnection(databaseUrl, "postgres", "postgres");
        PreparedStatement claim = database.prepareStatement(style == Style.LOCKS ? LOCK : LEASE);
        PreparedStatement record = database.prepareStatement(RECORD)) {
      database.setAutoCommit(style == Style.LEASES);
      claim.setInt(1, claimSize);
      while (true) {
        List<Object> events = new ArrayList<>();
        List<ApiFuture<String>> messageIds = new ArrayList<>();
        try (ResultSet row = claim.executeQuery()) {
          while (row.next()) {
            events.add(row.getObject(1));
            messageIds.add(publisher.publish(message(row)));
          }
        }
        if (!events.isEmpty()) {
          record(record, events, messageIds);
        }
        if (style == Style.LOCKS) {
          database.commit();
        }
        if (events.isEmpty()) {
          TimeUnit.MILLISECONDS.sleep(100);
        }
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static PubsubMessage message(ResultSet row) throws SQLException {
    return PubsubMessage.newBuilder()
        .setData(UnsafeByteOperations.unsafeWrap(row.getBytes(2)))
        .putAttributes("type", row.getString(3))
        .putAttributes("outbox_id", row.getString(1))
        .build();
  }

  private static void record(
      PreparedStatement record, List<Object> events, List<ApiFuture<String>> messageIds)
      throws Exception {
    Connection database = record.getConnection();
    record.setArray(1, database.createArrayOf("uuid", events.toArray()));
    record.setArray(
        2, database.createArrayOf("text", ApiFutures.allAsList(messageIds).get().toArray()));
    record.executeUpdate();
  }
}
