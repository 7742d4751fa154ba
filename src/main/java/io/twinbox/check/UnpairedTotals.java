package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.project.RouteSets;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * `reconcile` would skip a file of totals, or has nothing to compare it with.
 *
 * <pre>{@code
 * both ledger/sales.totals.postgres.sql: SELECT 1 AS total
 * accepted ledger/sales.totals.expected.sql: SELECT 1 AS total
 * }</pre>
 */
final class UnpairedTotals implements Rule {

  @Override
  public void folder(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    if (routeSets.contains(RouteSets.RECONCILE)) {
      report.addAll(MisnamedFiles.totalsIn(TopicSettings.folder(settings)));
      TotalsFiles.in(TopicSettings.folder(settings)).forEach(pair -> report.addAll(pair.check()));
    }
  }
}
