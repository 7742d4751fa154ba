package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Patience;
import io.twinbox.testing.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits the rows of docs/tutorial-bigquery.md's finished project while it runs. */
@Tag("slow")
class SampleRowsTest {

  private static final String CSV = "topics/usage/shop.usage.csv";
  private static final String HAS_RUN = "The query of usage has run";

  @TempDir private Path project;
  private EditedRun run;
  private String rows;

  @BeforeEach
  void runTheProject() throws IOException {
    Tutorial.writeProject(Tutorial.FIRST, project);
    rows = Files.readString(project.resolve(CSV));
    run = new EditedRun(project);
  }

  @AfterEach
  void stop() {
    if (run != null) {
      run.close();
    }
  }

  private List<String> ledger() {
    return run.jdbc.queryForList("SELECT id FROM ledger_usage ORDER BY id", String.class);
  }

  @Test
  void aReloadBillsOnlyANewRowAndTheTotalsStillFindADoubleCharge() throws IOException {
    String reloaded =
        (rows + "U-6,created,3,2026-01-02,2026-02-01 03:00:00").replace("02-01", "03-01");

    assertThat(run.save(CSV, reloaded, HAS_RUN))
        .contains("1 emitted, 0 changed, 0 rejected")
        .doesNotContain("Too late", "Starting again");
    assertThat(ledger()).containsExactly("U-1", "U-2", "U-4", "U-5", "U-6");
    assertThat(run.reconcile()).as(run::output).isZero();

    run.jdbc.update("UPDATE ledger_usage SET amount = 2 * amount WHERE id = 'U-1'");
    assertThat(run.reconcile()).as(run::output).isOne();
    assertThat(run.output()).contains("Different: usage, 1 of 5 groups");
  }

  @Test
  void rowsThatAreNotEmittedAreReportedAlsoIfNoRunReadsThem() throws IOException {
    String edited =
        rows.replace("19.95", "9.95")
                .replace("1250.00,2026-01-15,2026-02-01", "125.00,2026-01-15,2026-01-15")
            + """
            U-6,created,3,2026-01-20,2026-01-20 23:59:59
            U-7,created,4,,2026-02-01 03:00:00
            U-8,created,5,,2026-01-05 03:00:00
            """;

    assertThat(run.save(CSV, edited, HAS_RUN))
        .contains(
            "0 emitted, 1 changed, 1 rejected",
            "1 new, such as U-6",
            "--topic=usage backfill --from=2026-01-20T00:00:00Z --until=2026-01-21T00:00:00Z",
            "1 changed, such as U-2",
            "1 rejected, such as U-8");
  }

  @Test
  void aRowThatWasLoadedBeforeTheStartButBelongsToALaterDayIsNotOverlooked() throws IOException {
    assertThat(run.save(CSV, rows + "U-6,created,9,2026-01-01,2025-12-31 23:00:00", HAS_RUN))
        .contains("1 new, such as U-6", "backfill --from=2025-12-31T00:00:00Z");

    assertThat(run.reconcile()).as(run::output).isOne();
    assertThat(run.output()).contains("Different: usage, 1 of 5 groups");
  }

  @Test
  void theEventsOfTwoSavesInQuickSuccessionAreCountedTogether() throws IOException {
    String first = rows + "U-6,created,3,2026-02-02,2026-02-02 08:00:00\n";
    run.saveQuickly(CSV, first);
    Patience.eventually().until(() -> ledger().contains("U-6"));
    run.saveQuickly(CSV, first + "U-7,created,4,2026-02-02,2026-02-02 09:00:00");
    run.awaitAtRest(HAS_RUN);

    assertThat(run.output()).contains("2 emitted");
  }

  @Test
  void theOldRowsStayUntilAllFilesCanBeReadTogether() throws IOException {
    String schema = "topics/usage/shop.usage.schema.json";
    String columns = Files.readString(project.resolve(schema));
    String newRow = "U-6,created,3,2026-02-02,2026-02-02 08:00:00\n";

    assertThat(
            run.save(CSV, rows + newRow + "U-7,created,secret,,2026-02-02", "keeps the old rows"))
        .contains("shop.usage.csv:9")
        .doesNotContain("secret");
    assertThat(run.reconcile()).as(run::output).isZero();

    run.save(CSV, rows, HAS_RUN);
    String region = "[{\"name\": \"region\", \"type\": \"STRING\", \"mode\": \"REQUIRED\"},";
    run.save(schema, columns.replace("[", region), "shop.usage.csv:2: region is required");
    run.save(CSV, "region" + (rows + newRow).replaceAll("(?m)^", "eu,").substring(2), "1 emitted");
    assertThat(ledger()).containsExactly("U-1", "U-2", "U-4", "U-5", "U-6");

    Files.delete(project.resolve(CSV));
    run.awaitAtRest("shop.usage (0 rows)");
    assertThat(ledger()).hasSize(5);
  }
}
