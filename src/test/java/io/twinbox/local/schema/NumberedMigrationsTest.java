package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumberedMigrationsTest {

  private static final Path FOLDER = Path.of("db");

  private final Random random = new Random(1);

  private List<String> inOrder(String names) {
    List<Path> files = new ArrayList<>(Stream.of(names.split(" ")).map(FOLDER::resolve).toList());
    Collections.shuffle(files, random);
    return NumberedMigrations.inOrder(FOLDER, files, "tables.sql:1").stream()
        .map(file -> FOLDER.relativize(file).toString())
        .toList();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Supabase       | 20251231120000_a.sql 20260101_b.sql 20260101120000_c.sql   | archive/1_old.sql
          goose          | 00002_2fa.sql 00010_scale_down.sql 20260101120000_undo.sql | seeds/all.sql
          sql-migrate    | 9-a.sql 10.sql 10.1_fix.sql 10.10_fix.sql 11_b.sql         | 11_b_rollback.sql
          golang-migrate | 1_a.up.sql 2_scale_down.up.sql                             | 1_a.down.sql 2_scale_down.down.sql 3_c.down.sql
          db-migrate     | 20260101120000-a-up.sql                                    | 20260101120000-a-down.sql
          Postgrator     | 001.do.a.sql 002.do.sql                                    | 001.undo.a.sql 002.undo.sql
          yoyo           | 0001.a.sql 0002.b.sql                                      | 0001.a.rollback.sql
          Prisma         | 0_init/migration.sql 20260101120000_b/migration.sql        | 20260101120000_b/down.sql
          Diesel         | 20160815133237_a/up.sql 2026-01-01-120000-0000_b/up.sql    | 20160815133237_a/down.sql
          """)
  void migrationsRunInTheOrderOfTheirVersionsWithoutTheirDownParts(
      String tool, String run, String skipped) {
    assertThat(inOrder(run + " " + skipped)).as(tool).containsExactly(run.split(" "));
  }

  @Test
  void timesRunInTheirOrderHoweverTheyAreWritten() {
    List<String> formats =
        List.of("yyyyMMdd", "yyyyMMddHHmm", "yyyyMMddHHmmssSSS", "yyyy-MM-dd-HHmmss", "yyyy_MM_dd");
    List<String> names = new ArrayList<>();
    LocalDateTime time = LocalDateTime.of(2019, 1, 1, 0, 0);
    for (int i = 0; i < 200; i++) {
      time = time.plusDays(1).plusSeconds(random.nextInt(1_000_000));
      String format = formats.get(random.nextInt(formats.size()));
      names.add(DateTimeFormatter.ofPattern(format).format(time) + "_change.sql");
    }

    assertThat(inOrder(String.join(" ", names))).isEqualTo(names);
  }

  @ParameterizedTest
  @CsvSource({
    "tables.sql views.sql,         has no version",
    "1_a.sql seed.sql,             db/seed.sql has no version",
    "1_a.sql 01_b.sql,             have the same version",
    "1_a/tables.sql 1_a/views.sql, have the same version"
  })
  void anOrderThatTheNamesDoNotShowIsRefused(String names, String reason) {
    assertThatThrownBy(() -> inOrder(names))
        .hasMessageContainingAll("tables.sql:1: the order", "is not clear", reason);
  }
}
