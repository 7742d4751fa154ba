package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.route.Statement.NoRows;
import io.twinbox.route.sql.tree.RowCounts;
import io.twinbox.route.sql.tree.RowCounts.Check;
import io.twinbox.route.sql.tree.SqlModel;
import java.util.List;

/** Applies the rule that a write has to change a row, and its option allowNoRows, to one step. */
final class RequiredRows {

  private static final String ADD_OPTION = "add the option `allowNoRows=true` to the step";
  private static final String SPLIT_STEP =
      "move it into a step of its own, and give only that step the option `allowNoRows=true`";

  final SqlModel model;

  /** The checks of the statements that have to return or change a row. */
  final List<Check> checks;

  private final Statement statement;
  private final RowCounts counts;

  /** The number of writes that can find no row, in contrast to one such as INSERT … VALUES. */
  private final long searches;

  RequiredRows(Statement statement, SqlModel model) {
    this.statement = statement;
    this.model = model;
    counts = new RowCounts(model, statement.text());
    searches = counts.checks.stream().filter(Check::searches).count() + counts.unchecked.size();
    // The option is meant for the write that searches, if there is one.
    checks =
        counts.checks.stream()
            .filter(
                check -> statement.noRows() == NoRows.FAIL || (searches > 0 && !check.searches()))
            .toList();
  }

  List<Finding> mistakes() {
    if (statement.noRows() == NoRows.FAIL) {
      return counts.unchecked.stream()
          .map(write ->
              statement.at(
                  write.position(),
                  "nothing shows whether the write `%s` in WITH has changed a row, so a message is applied even if it changes none"
                      .formatted(write.name()),
                  "Make it a statement of its own. Or add RETURNING, and make the main statement an INSERT … SELECT, UPDATE or MERGE that has no row unless `%1$s` has one, or an unfiltered SELECT from `%1$s`. If `%1$s` may change nothing, put the comment `%2$s` after `%1$s AS (`."
                      .formatted(
                          write.name(), statement.inline() ? "/* on purpose */" : "-- on purpose")))
          .toList();
    }
    return tooManyWrites(statement, searches > 0 ? searches : counts.checks.size());
  }

  /** Refuses the option allowNoRows if it would cover more than one write. */
  static List<Finding> tooManyWrites(Statement statement, long writes) {
    return statement.noRows() == NoRows.ALLOWED && writes > 1
        ? List.of(
            statement.at(
                0,
                "`allowNoRows` covers all writes of this step, so a message is applied even if none of them changes a row",
                "For each write that may change nothing, %s. In WITH, give it the comment `-- on purpose` instead."
                    .formatted(SPLIT_STEP)))
        : List.of();
  }

  IllegalStateException failure(Check check) {
    // The option covers a whole step, so it must not be advised for one of several writes.
    return new IllegalStateException(
        "The %s changed no row. Add the row that it needs, and replay the message. If the statement may change nothing, or a trigger writes the row elsewhere and returns NULL, %s"
            .formatted(check.write(), counts.checks.size() > 1 ? SPLIT_STEP : ADD_OPTION));
  }
}
