package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.LocalBigQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the alarm against the truth. {@code -Dseeds=1-50} chooses the seeds. */
@Tag("slow")
class AlarmTest {
  private static final Switchboard SWITCHBOARD = new Switchboard();
  private static LocalPostgres postgres;
  private static Database database;
  private static Database otherDatabase;

  @TempDir private Path root;

  @BeforeAll
  static void start() throws SQLException {
    assumeTrue(LocalBigQuery.MISSING == null, LocalBigQuery.MISSING);
    DriverManager.registerDriver(SWITCHBOARD);
    postgres = LocalPostgres.startWithoutDurability();
    Database.createTemplate(postgres);
    database = new Database(postgres, "life");
    otherDatabase = new Database(postgres, "other");
  }

  @AfterAll
  static void stop() throws Exception {
    if (postgres != null) {
      postgres.close();
      DriverManager.deregisterDriver(SWITCHBOARD);
    }
  }

  static LongStream seeds() {
    String[] seeds = System.getProperty("seeds", "3-4").split("-", -1);
    return LongStream.rangeClosed(
        Long.parseLong(seeds[0]), Long.parseLong(seeds[seeds.length - 1]));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void thePathIsRedWhileSomethingIsWrongAndItsAdviceEndsThat(long seed) throws IOException {
    live(seed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCustomerWhoIsNeverIdleRaisesOneAlarmAndIsProvedOnceTheTotalsAreByDay(boolean isOvercharged)
      throws Exception {
    try (Project project = new Project(root, database, otherDatabase)) {
      Life life = new Life(project, 1);

      life.liveWithBusyCustomer(isOvercharged);

      assertThat(life.alarms).isOne();
      assertThat(new Truth(project).wrong).isEmpty();
      life.alerts.verify(project.root);
    }
  }

  @Test
  @Tag("long")
  @Tag("simulation")
  void moreProjectsGoThroughEveryKindOfIncident() throws IOException {
    Set<Life.Incident> seen = new HashSet<>();
    for (long seed = 11; seed <= 16; seed++) {
      seen.addAll(live(seed));
    }
    assertThat(seen).containsOnly(Life.Incident.values());
  }

  private Set<Life.Incident> live(long seed) throws IOException {
    try (Project project = new Project(root.resolve("seed" + seed), database, otherDatabase)) {
      Life life = new Life(project, seed);
      try {
        life.live();
      } catch (Exception | AssertionError e) {
        project.story.forEach(line -> System.out.printf("Seed %d: %s%n", seed, line));
        throw new AssertionError(
            "Seed %d failed at %s, after the steps in the test's output: %s"
                .formatted(seed, project.now, e),
            e);
      }
      life.alerts.verify(project.root);
      System.out.printf("Seed %d passed, with %d alarms: %s%n", seed, life.alarms, life.incidents);
      return life.incidents;
    }
  }
}
