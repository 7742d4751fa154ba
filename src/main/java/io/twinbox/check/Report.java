package io.twinbox.check;

import io.twinbox.call.request.Assignments;
import io.twinbox.call.walk.Request;
import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Texts;
import io.twinbox.files.SqlText;
import io.twinbox.files.Waiver;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Token;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.Statement;
import io.twinbox.route.camel.Steps;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.camel.model.ProcessorDefinition;

/** Collects findings, gives each the name of its rule, and leaves out those that are waived. */
final class Report {

  /** Where a mistake can be reported. */
  interface Place {
    /**
     * @param problem what is wrong, without a full stop
     * @param remedy what to write instead, as a sentence
     */
    void add(String problem, String remedy);
  }

  private static final String IN_NOTE =
      " If it is right, write `on purpose` in this step's `note`.";
  private static final String IN_COMMENT = " If it is right, end this line with `-- on purpose`.";

  final Set<Finding> mistakes = new LinkedHashSet<>();
  final Set<Finding> warnings = new LinkedHashSet<>();
  Rule rule;

  void add(Finding mistake) {
    mistakes.add(named(mistake));
  }

  void addAll(Collection<Finding> found) {
    found.forEach(this::add);
  }

  void warn(Finding warning) {
    warnings.add(named(warning));
  }

  boolean hasMistakeAt(ProcessorDefinition<?> step) {
    Finding place = Finding.at(step, "", "");
    return mistakes.stream()
        .anyMatch(it -> it.line() == place.line() && it.file().equals(place.file()));
  }

  private Finding named(Finding it) {
    return new Finding(it.file(), it.line(), it.problem(), it.remedy(), rule.name());
  }

  Place at(ProcessorDefinition<?> step) {
    return place(Finding.at(step, "", ""), () -> Steps.isWaived(step), IN_NOTE);
  }

  /** A request is also waived by the note of a step that sets its key, its URL or its body. */
  Place at(Request request) {
    return request.way().preparation().stream()
                .filter(Report::setsPartOfRequest)
                .anyMatch(Steps::isWaived)
            && rule instanceof Rule.Waivable
        ? (_, _) -> {}
        : at(request.step());
  }

  private static boolean setsPartOfRequest(ProcessorDefinition<?> step) {
    return !Steps.body(step).isEmpty()
        || Steps.assignments(step).keySet().stream()
            .anyMatch(
                name -> Assignments.urlFormat(name) != null || Texts.KEY_NAME.matcher(name).find());
  }

  Place at(Statement statement, int position) {
    SqlText sql = statement.text();
    return place(
        statement.at(position, "", ""),
        () -> Waiver.isOnLine(sql, sql.line(position)),
        statement.inline() ? " If it is right, add `/* on purpose */`." : IN_COMMENT);
  }

  Place at(Path file, SqlText sql, int position) {
    int line = sql.line(position);
    return place(
        new Finding(file.toString(), line, "", ""), () -> Waiver.isOnLine(sql, line), IN_COMMENT);
  }

  Place at(QueryModel query, Token token) {
    return at(query.file(), query.sql(), token.position());
  }

  Place atSetting(Path dir, String setting) {
    return (problem, remedy) -> add(PropertiesFileCheck.finding(dir, setting, problem, remedy));
  }

  private Place place(Finding where, BooleanSupplier isWaived, String howToWaive) {
    boolean isWaivable = rule instanceof Rule.Waivable;
    return (problem, remedy) -> {
      if (!isWaivable || !isWaived.getAsBoolean()) {
        add(
            new Finding(
                where.file(), where.line(), problem, remedy + (isWaivable ? howToWaive : "")));
      }
    };
  }

  /** Visits each Simple expression of the steps and of their statements, with its place. */
  void forEachExpression(LoadedSteps loaded, BiConsumer<String, Place> visitor) {
    for (ProcessorDefinition<?> step : loaded.steps()) {
      Steps.expressions(step).stream()
          .filter(value -> "simple".equals(value.getLanguage()))
          .forEach(
              value -> visitor.accept(Steps.resolve(Steps.text(value), loaded.camel()), at(step)));
    }
    for (Statement statement : loaded.statements()) {
      statement
          .placeholders()
          .all()
          .forEach(
              value -> visitor.accept(String.valueOf(value.name()), at(statement, value.start())));
    }
  }
}
