package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The file of an operation or a metric has a wrong header, or characters that are not what they
 * seem.
 *
 * <pre>{@code
 * refused open.operation.sql: SELECT to_jsonb(entry) ? 'id' FROM entry
 * accepted open.operation.sql: SELECT to_jsonb(entry) ?? 'id' FROM entry
 * }</pre>
 */
final class InvalidOperation implements Rule {

  @Override
  public void files(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    if (routeSets.contains("maintain")) {
      Folders.list(TopicSettings.folder(settings), TopicCheck.SQL_FILES)
          .forEach(file -> report.addAll(TopicCheck.mistakesIn(file)));
    }
  }
}
