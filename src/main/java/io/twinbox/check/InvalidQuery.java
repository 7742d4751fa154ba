package io.twinbox.check;

import io.twinbox.errors.StartupException;
import io.twinbox.produce.query.QueryModel;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.core.env.Environment;

/**
 * A query is not one `SELECT` that filters by `@since` and `@until`, or uses a setting that is not
 * a name.
 *
 * <pre>{@code
 * refused query: SELECT COLUMNS FROM shop.orders
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW
 * }</pre>
 */
final class InvalidQuery implements Rule {

  /** Reads the model for the other rules, or reports why that is not possible. */
  Optional<QueryModel> read(Path file, Environment settings, Report report) {
    report.rule = this;
    try {
      return Optional.of(QueryModel.read(file, settings));
    } catch (StartupException e) {
      report.addAll(e.findings());
      return Optional.empty();
    }
  }
}
