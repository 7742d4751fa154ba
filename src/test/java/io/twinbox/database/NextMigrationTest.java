package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

class NextMigrationTest {

  private static final String PRICE = function("price", "1");
  private static final String UNTOUCHED = function("untouched", "0");

  @TempDir Path sql;

  private static String function(String name, String value) {
    return "-- ==== %1$s\n\nCREATE OR REPLACE FUNCTION %1$s() RETURNS int RETURN %2$s;\n\n"
        .formatted(name, value);
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(sql.resolve(name).getParent());
    return Files.writeString(sql.resolve(name), text);
  }

  @BeforeEach
  void release() throws IOException {
    write("schema/V9__released.sql", PRICE + UNTOUCHED);
    write("schema/R__roles.sql", "-- Functions were last changed in V9.");
  }

  @Test
  void theMigrationContainsOnlyChangedFunctionsInDependencyOrder() throws Exception {
    String described = function("tax", "2").replaceFirst("\n", "\n-- The state's\n-- share.\n");
    write("functions/all.sql", function("price", "1 + tax()") + described + UNTOUCHED);

    NextMigration.write(sql, "taxes");

    assertThat(sql.resolve("schema/V10__taxes.sql")).content().doesNotContain("untouched");
    assertThat(sql.resolve("schema/R__roles.sql")).content().contains("V10");
    DataSource database = NextMigration.migrate(sql.resolve("schema"));
    assertThat(
            new JdbcTemplate(database)
                .queryForMap("SELECT price(), obj_description(to_regproc('tax'), 'pg_proc')"))
        .containsValues(3, "The state's share.");
    assertThat(FunctionFiles.changes(sql.resolve("functions"), database)).isEmpty();
  }

  @Test
  void regeneratingAMigrationKeepsItsHandwrittenPart() throws Exception {
    Path migration = write("schema/V10__rates.sql", "CREATE TABLE rate (low int, high int);");
    write("functions/all.sql", function("price", "(SELECT low FROM rate)") + UNTOUCHED);
    NextMigration.write(sql, "rates");
    write("functions/all.sql", function("price", "(SELECT high FROM rate)") + UNTOUCHED);

    NextMigration.write(sql, "rates");

    assertThat(migration)
        .content()
        .startsWith("CREATE TABLE rate")
        .contains("SELECT high")
        .doesNotContain("SELECT low");
  }

  @Test
  void aFailedRegenerationKeepsTheExistingMigration() throws Exception {
    write("functions/all.sql", function("price", "2") + UNTOUCHED);
    NextMigration.write(sql, "prices");

    write("functions/all.sql", function("price", "typo()") + UNTOUCHED);
    assertThatThrownBy(() -> NextMigration.write(sql, "prices")).hasMessageContaining("typo()");
    write("functions/all.sql", PRICE + UNTOUCHED);
    assertThatThrownBy(() -> NextMigration.write(sql, "prices")).hasMessageContaining("Delete");

    assertThat(sql.resolve("schema/V10__prices.sql")).content().contains("RETURN 2");
  }

  @Test
  void aCommittedMigrationIsNotChanged() throws Exception {
    git("init");
    git("add", ".");
    git("-c", "user.name=test", "-c", "user.email=test", "commit", "--no-gpg-sign", "-mRelease");
    write("functions/all.sql", function("price", "2") + UNTOUCHED);

    assertThatThrownBy(() -> NextMigration.write(sql, "released"))
        .hasMessageContaining("Choose another subject");

    assertThat(sql.resolve("schema/V9__released.sql")).hasContent(PRICE + UNTOUCHED);
  }

  private void git(String... arguments) throws Exception {
    ProcessBuilder git = new ProcessBuilder("git").directory(sql.toFile());
    git.command().addAll(List.of(arguments));
    // In a Git hook, the GIT_ variables would point to the real repository, so remove them.
    git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    assertThat(git.start().waitFor()).isZero();
  }

  @Test
  void aMistakeInAFunctionFileIsReportedAndNoMigrationIsWritten() throws IOException {
    assertRefused(PRICE, "untouched()");
    assertRefused(PRICE + PRICE + UNTOUCHED, "is defined twice");
    assertRefused(function("price", "typo()") + UNTOUCHED, "typo() does not exist");
    assertRefused(PRICE.replaceFirst("\n", "") + UNTOUCHED, "needs an empty line");
    assertRefused(PRICE.replace("====", "") + UNTOUCHED, "needs the heading");
  }

  private void assertRefused(String functions, String error) throws IOException {
    write("functions/all.sql", functions);
    assertThatThrownBy(() -> NextMigration.write(sql, "wrong")).hasMessageContaining(error);
    assertThat(sql.resolve("schema/V10__wrong.sql")).doesNotExist();
  }
}
