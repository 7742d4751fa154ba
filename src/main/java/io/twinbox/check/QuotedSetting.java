package io.twinbox.check;

import io.twinbox.config.Secrets;
import io.twinbox.config.SettingUse;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.Statement;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * A string in SQL has the placeholder of a setting, which is not replaced there.
 *
 * <pre>{@code
 * both topic.properties: billing.free-plan=free
 * refused query: SELECT COLUMNS FROM shop.orders WHERE NEW AND plan != '{{billing.free-plan}}'
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW AND plan != 'free'
 * }</pre>
 */
final class QuotedSetting implements Rule.Waivable {

  private static final String PROBLEM = "`%s` is not replaced by a setting in an SQL file";

  @Override
  public void files(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    for (Path file :
        Folders.list(TopicSettings.folder(settings), "[!.]*.{totals.*,operation,metric}.sql")) {
      boolean isBigQuery = file.toString().endsWith(".bigquery.sql");
      SqlText sql =
          new SqlText(
              TopicFile.beginning(file),
              isBigQuery ? SqlText.Dialect.BIGQUERY : SqlText.Dialect.POSTGRESQL);
      check(file, sql, settings, report);
    }
  }

  @Override
  public void query(QueryModel query, Report report) {
    check(query.file(), query.sql(), query.settings(), report);
  }

  private static void check(Path file, SqlText sql, Environment settings, Report report) {
    inStrings(sql, settings)
        .forEach(use ->
            report
                .at(file, sql, use.start())
                .add(PROBLEM.formatted(use), "Write the value itself, or read it from a table."));
  }

  @Override
  public void steps(LoadedSteps loaded, Report report) {
    for (Statement statement : loaded.statements()) {
      inStrings(statement.text(), Secrets.of(loaded.camel()).asEnvironment())
          .forEach(use ->
              report
                  .at(statement, use.start())
                  .add(PROBLEM.formatted(use), "Write `:#${properties:NAME}`, without quotes."));
    }
  }

  /** Other template languages have the same braces, so only the names of settings count. */
  private static Stream<SettingUse> inStrings(SqlText sql, Environment settings) {
    return SettingUse.in(sql.uncommented()).stream()
        .filter(use -> sql.code().charAt(use.start() + 2) == ' ')
        .filter(use -> settings.containsProperty(use.name()) || use.opening().endsWith("env:"));
  }
}
