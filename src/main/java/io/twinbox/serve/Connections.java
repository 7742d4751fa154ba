package io.twinbox.serve;

import com.google.common.collect.Maps;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.StartupException;
import io.twinbox.project.Folder;
import io.twinbox.project.Project;
import io.twinbox.project.RouteSets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Divides the allowed database connections among topics and consumers. Each has its own pool, so a
 * busy or blocked consumer cannot take the connections of another.
 */
public final class Connections {

  public static final int DEFAULT = 45;

  static final String POOL_SIZE = "spring.datasource.hikari.maximum-pool-size";

  /** Connections reserved outside the pools for nightly reconcile jobs, which run one at a time. */
  private static final int FOR_RECONCILE = 2;

  /** Connections that the server should have left for applications and commands. */
  private static final int FOR_OTHERS = 10;

  private static final Set<String> WORKING = Set.of("produce", "receive", "dispatch", "consume");

  private Connections() {}

  /**
   * Divides the database connections among the folders. Each gets at least its minimum, and may
   * grow to its {@code wanted} size. Consumers get spare connections first.
   */
  static Map<Folder, Integer> divide(
      int limit, Map<Folder, List<String>> routes, ToIntFunction<Folder> wanted) {
    Map<Folder, Integer> sizes =
        new LinkedHashMap<>(Maps.transformValues(routes, Connections::minimum));
    int needed = needed(routes);
    if (needed > limit) {
      throw new StartupException(
          "This project needs at least %d database connections, but --connections is %d"
              .formatted(needed, limit),
          "Raise it if the database's max_connections has room for every instance, or leave out folders with --without.");
    }
    Comparator<Folder> byNeed =
        Comparator.<Folder, Boolean>comparing(folder -> !routes.get(folder).contains("consume"))
            .thenComparingInt(folder -> forMessages(sizes.get(folder), routes.get(folder)));
    Map<Folder, Integer> most = Maps.toMap(routes.keySet(), wanted::applyAsInt);
    for (int given = needed; given < limit; given++) {
      sizes.keySet().stream()
          .filter(folder -> sizes.get(folder) < most.get(folder))
          .min(byNeed)
          .ifPresent(folder -> sizes.merge(folder, 1, Integer::sum));
    }
    return sizes;
  }

  /** Returns the fewest connections with which a project can be served. */
  public static int needed(Path project, List<String> without) {
    Project read = Project.in(List.of(project));
    List<Folder> folders = read.folders().stream().map(read::folder).toList();
    return needed(RouteSets.without(without, project, folders));
  }

  private static int needed(Map<Folder, List<String>> routes) {
    boolean reconciles =
        routes.values().stream().anyMatch(sets -> sets.contains(RouteSets.RECONCILE));
    return routes.values().stream().mapToInt(Connections::minimum).sum()
        + (reconciles ? FOR_RECONCILE : 0);
  }

  static void warnIfScarce(Collection<ConfigurableApplicationContext> folders) {
    int most =
        FOR_RECONCILE
            + folders.stream()
                .mapToInt(it -> it.getEnvironment().getRequiredProperty(POOL_SIZE, Integer.class))
                .sum();
    int allowed =
        folders
            .iterator()
            .next()
            .getBean(JdbcClient.class)
            .sql(SqlResources.read("sql/startup/connection-limit.sql"))
            .query(Integer.class)
            .single();
    if (most + FOR_OTHERS > allowed) {
      LoggerFactory.getLogger("io.twinbox.serve")
          .warn(
              "The database allows {} connections, and a backlog makes this service open up to {}, which can lock your applications out. Lower --connections, or raise the database's limit.",
              allowed,
              most);
    }
  }

  /**
   * Returns the minimum pool size: two connections for each route set but maintain, plus one for
   * heartbeats and the console. The result is at least two, which Flyway needs.
   */
  private static int minimum(List<String> routes) {
    return Math.max(2, 1 + 2 * (int) routes.stream().filter(WORKING::contains).count());
  }

  /** Returns how many connections of a consumer's pool may apply messages at the same time. */
  static int forMessages(int size, List<String> routes) {
    return 2 + size - minimum(routes);
  }
}
