package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

class FunctionFilesTest {

  private static final String RELEASED =
      """
      -- ==== price

      CREATE OR REPLACE VIEW price WITH (security_barrier) AS SELECT 1 AS cents;

      -- ==== untouched

      CREATE OR REPLACE VIEW untouched AS
      -- An old comment.
      SELECT cents FROM price;

      -- ==== twinbox_lock_with_retries

      CREATE OR REPLACE FUNCTION twinbox_lock_with_retries(statement text) RETURNS text LANGUAGE plpgsql AS $$
      BEGIN
        -- An old comment.
        EXECUTE statement;
        RETURN 'Add
          --yes';
      END
      $$;
      """;

  @TempDir Path folder;

  private static DataSource releasedDatabase() {
    DataSource database = TwinboxTest.dataSource(TwinboxTest.createEmptyDatabase());
    new JdbcTemplate(database).execute(RELEASED + "GRANT SELECT ON price TO PUBLIC");
    return database;
  }

  private String migrationAfterReplacing(String before, String after) throws Exception {
    Files.writeString(folder.resolve("all.sql"), RELEASED.replace(before, after));
    return FunctionFiles.changes(folder, releasedDatabase());
  }

  @Test
  void onlyAChangedViewIsLockedAndReplacedAndItKeepsItsGrantsAndOptions() throws Exception {
    String migration = migrationAfterReplacing("SELECT 1", "SELECT 2");

    assertThat(migration)
        .containsSubsequence("twinbox_lock_with_retries('ALTER VIEW price", "REPLACE VIEW price")
        .doesNotContain("untouched");
    JdbcTemplate jdbc = new JdbcTemplate(releasedDatabase());
    jdbc.execute(migration);
    assertThat(
            jdbc.queryForMap(
                "SELECT cents, has_table_privilege('public', oid, 'SELECT'), reloptions[1] FROM price, pg_class WHERE relname = 'price'"))
        .containsValues(2, true, "security_barrier=true");
  }

  @Test
  void changingOnlyTheOptionsOfAnSqlViewGeneratesAMigration() throws Exception {
    assertThat(migrationAfterReplacing("WITH (security_barrier)", ""))
        .contains("REPLACE VIEW price");
  }

  @Test
  void editingAViewsDescriptionGeneratesAMigrationThatOnlyUpdatesItsSqlComment() throws Exception {
    assertThat(migrationAfterReplacing("==== price", "==== price\n-- In cents."))
        .isEqualToIgnoringWhitespace("COMMENT ON VIEW price IS 'In cents.';");
  }

  @Test
  void rewordingACommentInsideAnSqlDefinitionNeedsNoMigration() throws Exception {
    assertThat(migrationAfterReplacing("An old comment.", "A new\n-- comment.")).isEmpty();
  }

  @Test
  void twoDashesInAnSqlStringAreNotMistakenForAComment() throws Exception {
    assertThat(migrationAfterReplacing("--yes", "--wait")).contains("--wait");
  }
}
