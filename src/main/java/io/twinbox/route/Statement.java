package io.twinbox.route;

import io.twinbox.config.SettingUse;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Brackets;
import io.twinbox.expression.Expr;
import io.twinbox.expression.ExprReader;
import io.twinbox.files.Invisible;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.sql.ParameterTypes;
import io.twinbox.route.sql.SqlParameters;
import io.twinbox.route.sql.tree.RowCounts;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.LineNumberAware;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.support.ResourceHelper;
import org.postgresql.util.ServerErrorMessage;

/**
 * A statement of a handler.
 *
 * @param placeholders in the statement without what follows its end
 * @param inline whether it stands in the step, where Camel joins its lines
 * @param step the `sql` step that runs it, or null
 */
public record Statement(
    SqlText text,
    SqlParameters placeholders,
    String file,
    int firstLine,
    boolean inline,
    NoRows noRows,
    ProcessorDefinition<?> step) {

  /** What happens if a write changes no row. The rule does not cover scripts. */
  public enum NoRows {
    FAIL,
    ALLOWED,
    SCRIPT
  }

  private static final Pattern ENDS_TRANSACTION =
      Pattern.compile(
          "(?U)(?:^|;)\\s*(BEGIN|START\\s+TRANSACTION|COMMIT|END|ROLLBACK|ABORT|PREPARE\\s+TRANSACTION)\\b",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern WRITES_INBOX =
      Pattern.compile(
          "(?U)\\b(?:INTO|UPDATE|DELETE\\s+FROM|TRUNCATE)\\s+(?:TABLE\\s+|ONLY\\s+|\"?\\w+\"?\\s*\\.\\s*)*\"?(transactional_inbox\\w*)",
          Pattern.CASE_INSENSITIVE);

  /** PostgreSQL accepts neither. A colon can also be part of a cast or a slice. */
  private static final Pattern BARE_VALUE =
      Pattern.compile(
          "(?U)((?<=[\\s(,=<>|+*/%-])(?<!\\[[^\\]]{0,99}):[\\p{L}_]\\w*|"
              + ExprReader.MASKED
              + ")");

  private static final Pattern FIELD_OF_FIELD = Pattern.compile("(?U)(:#\\w+\\.\\w+)");

  /** Nothing else in a text can only mean a value. */
  private static final Pattern QUOTED_VALUE =
      Pattern.compile("(?U)'%?(:#[\\p{L}_]\\w*|(?::#)?" + ExprReader.MASKED + ")%?'");

  private static final Set<String> UNKNOWN_PARAMETER_TYPE = Set.of("42P08", "42P18", "42725");

  private static final Pattern OUTBOX_PUT = Pattern.compile("(?iU)\\boutbox_put\"?\\s*\\(");

  /** The event key is named, or is the fifth argument. A random value is no key. */
  private static final Pattern EVENT_KEY =
      Pattern.compile(
          "(?iU)([^)]*\\bevent_key\"?\\s*(=>|:=)|([^,)]*,){4}(?!\\s*\\w+\\s*(=>|:=)))(?!\\s*NULL\\b|[^,)]*\\b(gen_random_uuid|uuid_generate_v[14]\\w*|uuidv[47]|random)\\b)");

  /** The statement of a `sql` step: inline, or in the file that it names. */
  static Statement of(String query, CamelContext camel, LineNumberAware step) throws IOException {
    if (!ResourceHelper.hasScheme(query)) {
      return inline(query, '#', step);
    }
    try (InputStream in = ResourceHelper.resolveMandatoryResourceAsInputStream(camel, query)) {
      return inFile(TopicFile.read(query, in), '#', query);
    }
  }

  /**
   * @param mark what stands for a parameter: {@code #} in a `sql` step, {@code ?} in a `jdbc` step
   */
  static Statement inline(String text, char mark, LineNumberAware step) {
    return new Statement(text, mark, step.getLocation(), step.getLineNumber(), true);
  }

  public static Statement inFile(String text, char mark, String file) {
    return new Statement(text, mark, file, 1, false);
  }

  private Statement(String text, char mark, String file, int firstLine, boolean inline) {
    this(new SqlText(text), mark, file, firstLine, inline);
  }

  private Statement(SqlText text, char mark, String file, int firstLine, boolean inline) {
    this(
        text,
        SqlParameters.of(text.withoutEnd(), mark),
        file,
        firstLine,
        inline,
        NoRows.FAIL,
        null);
  }

  Statement with(NoRows rule, ProcessorDefinition<?> sqlStep) {
    return new Statement(text, placeholders, file, firstLine, inline, rule, sqlStep);
  }

  /** Returns the name of the statement's file and, unless it is the whole file, its line. */
  String place() {
    return Steps.place(file, inline ? firstLine : 0);
  }

  /**
   * Finds what would end the message's transaction or tamper with its key, and what Camel would
   * change silently before PostgreSQL sees it.
   *
   * @param database has PostgreSQL parse the statement, which checks its syntax, names and types
   *     and runs nothing; null if there is none to ask
   */
  List<Finding> check(Connection database) throws SQLException {
    List<Finding> findings = checkCharacters();
    String code = text.code();
    int comment = inline ? openComment() : -1;
    if (comment >= 0) {
      findings.add(
          at(
              comment,
              "this comment may swallow the rest of the statement, because its lines are joined",
              "Move the statement into a file and write `query:"
                  + " file:{{twinbox.topic-dir}}/NAME.sql`."));
    }
    report(
        ENDS_TRANSACTION,
        code,
        "`%s` ends the message's transaction, so a later failure could not be rolled back",
        "Remove it: Twinbox commits after the last step.",
        findings);
    report(
        WRITES_INBOX,
        code,
        "`%s` records which messages were applied; a change to it loses or repeats messages",
        "Write to one of your own tables.",
        findings);
    findings.addAll(eventsWithoutKey());
    if (findings.isEmpty() && database != null) {
      checkTypes(database, findings);
    }
    return findings;
  }

  /** Returns all that is wrong with this statement by itself. The database may be null. */
  public List<Finding> mistakes(Connection database) throws SQLException {
    if (noRows == NoRows.SCRIPT) {
      return check(database);
    }
    List<Finding> findings = checkBrackets();
    findings.addAll(checkValues());
    findings.addAll(check(database));
    if (database == null) {
      findings.addAll(RequiredRows.tooManyWrites(this, RowCounts.countUpdates(placeholders.sql())));
    }
    return findings;
  }

  /** Finds values of the message that would reach PostgreSQL as they are written. */
  List<Finding> checkValues() {
    List<Finding> findings = new ArrayList<>();
    report(
        BARE_VALUE,
        placeholders.code(),
        "`%s` is not replaced by a value",
        "Write `:#name` or `:#${body[name]}`.",
        findings);
    report(
        QUOTED_VALUE,
        text.uncommented(),
        "`%s` is inside a string, so it is not replaced by a value",
        "Write it without quotes. To concatenate strings, write `'a' || :#name`.",
        findings);
    report(
        FIELD_OF_FIELD,
        text.code(),
        "`%s` is not a field of the message",
        "Write `:#${body[name][name]}`.",
        findings);
    return findings;
  }

  private List<Finding> eventsWithoutKey() {
    String problem =
        "this event has no event key that stays the same, so it can be applied twice after a restore";
    String remedy = "Pass one that identifies it, such as `event_key => :#order_id || '/shipped'`.";
    List<Finding> findings = new ArrayList<>();
    for (Matcher put = OUTBOX_PUT.matcher(text.code()); put.find(); ) {
      String arguments = SqlText.withoutBrackets(text.code().substring(put.end()));
      if (!EVENT_KEY.matcher(arguments).lookingAt()) {
        findings.add(at(put.start(), problem, remedy));
      }
    }
    return findings;
  }

  List<Finding> checkBrackets() {
    List<Finding> findings = new ArrayList<>();
    for (SqlParameters.Placeholder value : placeholders.all()) {
      try {
        Brackets.requirePairs(value.name());
      } catch (IllegalArgumentException e) {
        findings.add(at(value.start(), e.getMessage(), "Add it."));
      }
    }
    return findings;
  }

  /** Returns where a comment begins that has no line after it, or -1. */
  private int openComment() {
    String sql = text.toString();
    for (int i = sql.indexOf("--"); i >= 0; i = sql.indexOf("--", i + 1)) {
      if (text.uncommented().startsWith("  ", i) && sql.indexOf('\n', i) < 0) {
        return i;
      }
    }
    return -1;
  }

  private void report(
      Pattern pattern, String code, String problem, String remedy, List<Finding> findings) {
    for (MatchResult found : pattern.matcher(ExprReader.mask(code)).results().toList()) {
      String written = code.substring(found.start(1), found.end(1));
      // Other template languages have such braces too, but only Camel's values can be meant.
      if (pattern != QUOTED_VALUE
          || !written.contains("{")
          || !Expr.of(written).reads().isEmpty()) {
        findings.add(at(found.start(1), problem.formatted(written), remedy));
      }
    }
  }

  /** Finds characters that do not mean what they seem to. */
  public List<Finding> checkCharacters() {
    List<Finding> findings = new ArrayList<>();
    String sql = placeholders.sql();
    String code = text.code();
    if (sql.isBlank()) {
      findings.add(at(0, "there is no statement", "Write one."));
    } else if (inline && sql.matches("\\S+\\.sql")) {
      findings.add(
          at(
              0,
              "`%s` would be run as a statement".formatted(sql),
              "Write `file:{{twinbox.topic-dir}}/%s`.".formatted(sql)));
    }
    int invisible = Invisible.find(code);
    if (invisible >= 0) {
      findings.add(
          at(
              invisible,
              "PostgreSQL treats %s as a letter".formatted(Invisible.name(code.charAt(invisible))),
              "Replace it with an ordinary space."));
    }
    for (int position : placeholders.misreadOperators()) {
      findings.add(at(position, "the operator `?` would be treated as a parameter", "Write `??`."));
    }
    return findings;
  }

  /** Has PostgreSQL parse the statement, which runs nothing. */
  public void describe(Connection database, List<Finding> findings) throws SQLException {
    report(new ParameterTypes(placeholders, database).untypedError(), findings);
  }

  /** Returns why PostgreSQL cannot parse the statement, unless a message's values may cure that. */
  List<Finding> parseErrors(ParameterTypes types) {
    List<Finding> findings = new ArrayList<>();
    ServerErrorMessage error = types.error();
    if (error != null && !UNKNOWN_PARAMETER_TYPE.contains(error.getSQLState())) {
      report(error, findings);
    }
    return findings;
  }

  /** Returns the statement with NULL for each value. */
  public PreparedStatement withNulls(Connection database) throws SQLException {
    return withNulls(
        database, new ParameterTypes(placeholders, database), UnaryOperator.identity());
  }

  PreparedStatement withNulls(Connection database, ParameterTypes types, UnaryOperator<String> edit)
      throws SQLException {
    PreparedStatement prepared =
        database.prepareStatement(edit.apply(placeholders.jdbc(value -> 1)));
    for (int i = 0; i < placeholders.all().size(); i++) {
      prepared.setNull(i + 1, Types.OTHER, types.declared(i));
    }
    return prepared;
  }

  private void checkTypes(Connection database, List<Finding> findings) throws SQLException {
    ParameterTypes types = new ParameterTypes(placeholders, database);
    for (int i = 0; i < placeholders.all().size(); i++) {
      if (types.missingCast(i) != null) {
        findings.add(
            needsCast(i, "the statement does not say which type `%s` has", types.missingCast(i)));
      }
    }
    report(types.error(), findings);
  }

  private Finding needsCast(int i, String problem, String type) {
    return at(
        placeholders.all().get(i).start(),
        problem.formatted(placeholders.written(i)),
        "Write `CAST(%s AS %s)`, or the type that you mean."
            .formatted(placeholders.written(i), type));
  }

  private void report(ServerErrorMessage error, List<Finding> findings) {
    List<SettingUse> settings =
        SettingUse.in(text.code()).stream().filter(SettingUse::isPlaceholder).toList();
    if (error != null && !settings.isEmpty()) {
      settings.forEach(use ->
          findings.add(
              at(
                  use.start(),
                  "`%s` is not replaced by a setting in an SQL file".formatted(use),
                  "Write `:#${properties:NAME}`, without quotes.")));
    } else if (error != null) {
      int[] number = {0};
      SqlText sent =
          new SqlText(
              SqlParameters.QUESTION_MARK
                  .matcher(new SqlText(placeholders.jdbc(value -> 1)).code())
                  .replaceAll(mark -> mark.group().length() > 1 ? "?" : "\\$" + ++number[0]));
      findings.add(
          new Finding(
              file,
              inline ? firstLine : sent.line(error.getPosition() - 1),
              error.getMessage(),
              "Correct the statement, or migrate the database."));
    }
  }

  public Finding at(int position, String problem, String remedy) {
    return new Finding(file, inline ? firstLine : text.line(position), problem, remedy);
  }
}
