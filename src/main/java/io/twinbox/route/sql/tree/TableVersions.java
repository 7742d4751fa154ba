package io.twinbox.route.sql.tree;

import io.twinbox.database.SqlResources;
import io.twinbox.route.sql.tree.Catalog.Table;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.camel.CamelContext;

/** Notices changes to the tables and functions of a whole handler, with one query a second. */
public final class TableVersions {

  private static final String READ = SqlResources.read("sql/catalog/versions.sql");
  private static final long MAX_AGE = Duration.ofSeconds(1).toNanos();
  private static final String AMBIGUOUS = "?";

  private final Map<String, String> latest = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final AtomicBoolean isRenewing = new AtomicBoolean();
  private volatile long readAt;

  public TableVersions(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    readAt = nanoTime.getAsLong();
  }

  public static TableVersions of(CamelContext camel) {
    return camel.getCamelContextExtension().getContextPlugin(TableVersions.class);
  }

  /**
   * Returns whether the caller has to {@link #renew} the versions. Shortly before they expire, one
   * thread is asked to, so that the others need not all do it at once.
   */
  public boolean areDue() {
    long age = nanoTime.getAsLong() - readAt;
    return age >= MAX_AGE || (age >= MAX_AGE * 3 / 4 && !isRenewing.getAndSet(true));
  }

  public void renew(Connection database) throws SQLException {
    long now = nanoTime.getAsLong();
    read(database, latest.keySet(), List.of());
    readAt = now;
    isRenewing.set(false);
  }

  /** Records the latest versions, and returns them as this session sees them. */
  private Map<String, Version> read(Connection database, Collection<String> names, List<Long> oids)
      throws SQLException {
    Map<String, Version> versions = new HashMap<>();
    try (PreparedStatement query = database.prepareStatement(READ)) {
      query.setObject(1, names.stream().distinct().toArray(String[]::new));
      query.setObject(2, oids.toArray(Long[]::new));
      try (ResultSet row = query.executeQuery()) {
        while (row.next()) {
          Version version = new Version(row.getString("version"), row.getBoolean("is_ambiguous"));
          versions.put(row.getString("name"), version);
          latest.put(row.getString("name"), version.shared());
        }
      }
    }
    return versions;
  }

  private record Version(String hash, boolean isAmbiguous) {
    String shared() {
      return isAmbiguous ? AMBIGUOUS : hash;
    }
  }

  /** Returns the versions of all that has been looked up in the catalog. */
  public Snapshot snapshot(Catalog used) throws SQLException {
    return new Snapshot(used);
  }

  /** The versions of some tables and functions when the SQL that uses them was read. */
  public final class Snapshot {

    private final List<Long> oids;
    private final Map<String, Version> versions;
    private volatile long confirmedAt = nanoTime.getAsLong();

    private Snapshot(Catalog used) throws SQLException {
      oids = used.tables.stream().map(Table::oid).toList();
      List<String> names = new ArrayList<>();
      used.tables.forEach(it -> names.addAll(List.of(it.name(), it.name() + "()")));
      used.functions.forEach(it -> names.add(it + "()"));
      versions = read(used.connection, names, oids);
    }

    /** Returns whether the handler's last query has found a change. This asks no database. */
    public boolean isOutdated() {
      return versions.entrySet().stream()
          .anyMatch(it -> !it.getValue().shared().equals(latest.get(it.getKey())));
    }

    /** Returns whether a table depends on the session, and was last confirmed a second ago. */
    public boolean isInDoubt() {
      return nanoTime.getAsLong() - confirmedAt >= MAX_AGE
          && versions.values().stream().anyMatch(Version::isAmbiguous);
    }

    /** Asks the database whether this session's tables are unchanged. */
    public boolean confirm(Connection database) throws SQLException {
      confirmedAt = nanoTime.getAsLong();
      return versions.equals(read(database, versions.keySet(), oids));
    }
  }
}
