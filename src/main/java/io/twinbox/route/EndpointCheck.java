package io.twinbox.route;

import io.twinbox.call.request.StepResults;
import io.twinbox.database.JoinedDataSource;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Expr;
import io.twinbox.expression.Texts;
import io.twinbox.files.SqlText;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.sql.JdbcValues;
import io.twinbox.route.sql.SqlParameterBinder;
import io.twinbox.route.sql.tree.TableVersions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.component.jdbc.JdbcEndpoint;
import org.apache.camel.component.micrometer.MicrometerEndpoint;
import org.apache.camel.component.sql.SqlComponent;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ProcessorDefinitionHelper;
import org.apache.camel.model.SetBodyDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.EndpointHelper;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/**
 * Checks and configures the endpoints of a handler's or a call's steps, including their SQL.
 *
 * @param entries the URIs at which the routes start, such as {@code direct:handle}
 * @param dataSource the data source of the transaction that writes the message key to the inbox
 */
record EndpointCheck(
    RouteFile file,
    CamelContext camel,
    Set<String> entries,
    DataSource dataSource,
    List<Finding> findings,
    List<Statement> statements) {

  private static final Pattern SECOND_STATEMENT =
      Pattern.compile("sql:[^?]+\\?(.*&)?query=.*", Pattern.DOTALL);

  /** Matches a question mark in inline SQL, which Camel would misread as the start of options. */
  private static final Pattern QUESTION_MARK =
      Pattern.compile("sql:[^?]*(\\?(?![\\w.-]+=|$)|[=<>(,]\\s*\\?).*", Pattern.DOTALL);

  private static final Pattern ONE_QUERY =
      Pattern.compile("(?iU)[\\s(]*(SELECT|WITH|VALUES|TABLE)\\b[^;]*");

  /** Matches the names of headers that must not change when a request is retried. */
  private static final Pattern PART_OF_REQUEST =
      Pattern.compile("(?i)^(Camel|Host$|Content-(Type|Length|Encoding)$)|" + Texts.KEY_NAME);

  /** The steps allowed between a `setBody` that sets SQL and the `jdbc` step that runs the SQL. */
  private static final Set<String> KEEP_BODY =
      RouteFile.words(
          "log removeHeader removeHeaders setHeader setHeaders setProperty setVariable");

  void check(ProcessorDefinition<?> step, String endpointUri) throws Exception {
    if (endpointUri == null) {
      findings.add(Finding.at(step, "this step has no `uri`", "Add one."));
      return;
    }
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, endpointUri);
    String component = uri.split("[:?]")[0];
    if (!file.components.contains(component) && !Jars.onlyTransforms(camel, component)) {
      findings.add(refused(step, component));
      return;
    }
    if (component.startsWith("http") && !(Expr.of(endpointUri) instanceof Expr.Text)) {
      findings.add(
          Finding.at(
              step,
              "`${...}` is not replaced in a URI",
              "Set the header CamelHttpPath or CamelHttpQuery before this step. For a whole URL, see docs/email-and-webhooks.md#send-webhooks."));
      return;
    }
    if (component.equals("direct") && !entries.contains(Steps.name(uri))) {
      findings.add(
          Finding.at(
              step,
              "no route starts at " + Steps.name(uri),
              "Correct the name, or add a route that starts there, to %s or a further NAME.camel.yaml."
                  .formatted(file.fileName)));
      return;
    }
    if (SECOND_STATEMENT.matcher(uri).matches()) {
      findings.add(
          Finding.at(
              step,
              "this step has two statements, and only the one in `query` would run",
              "Use two steps."));
      return;
    }
    if (QUESTION_MARK.matcher(uri).matches()) {
      findings.add(
          Finding.at(
              step,
              "`?` would end this inline statement",
              "Write `#` or `:#name` for a parameter. A statement with the operator `?` must be in"
                  + " a file: `query: file:{{twinbox.topic-dir}}/NAME.sql`."));
      return;
    }
    Endpoint endpoint = component.equals("sql") ? sqlEndpoint(uri) : camel.getEndpoint(uri);
    if (endpoint instanceof JdbcEndpoint jdbc) {
      checkBody(step, '?', jdbc.isUseHeadersAsParameters());
      configure(jdbc);

    } else if (endpoint instanceof MicrometerEndpoint meter) {
      Meters.check(step, meter);
    } else if (endpoint instanceof SqlEndpoint sql) {
      configure(sql, check(step, sql));
      if (file == RouteFile.CALL) {
        checkLookup(step, sql);
      }
    }
  }

  private void checkLookup(ProcessorDefinition<?> step, SqlEndpoint sql) {
    if (!(step instanceof ToDefinition to)
        || to.getVariableSend() != null
        || sql.isBatch()
        || sql.isNoop()
        || sql.isUseMessageBodyForSql()
        || sql.getOutputClass() != null) {
      findings.add(
          Finding.at(
              step,
              "in a call, `sql` must be a `to` step, and its only options are `outputType` and `outputHeader`",
              "To keep the body, write `variableReceive: NAME` beside `uri`."));
    } else if (sql.getOutputHeader() != null
        && (to.getVariableReceive() != null
            || PART_OF_REQUEST.matcher(sql.getOutputHeader()).find())) {
      findings.add(
          Finding.at(
              step,
              "`outputHeader` is read again for each attempt, so it is only for credentials, which the route cannot see",
              "For anything else, such as a key or an address, write `variableReceive: NAME` instead."));
    } else if (!ONE_QUERY.matcher(new SqlText(sql.getQuery()).code()).matches()) {
      findings.add(
          Finding.at(
              step,
              "a call may be repeated, so it only reads, with one SELECT in each step",
              "Write to the database in handle.camel.yaml."));
    } else if (sql.getOutputHeader() == null
        && sql.getQuery().contains("variable.request[body]")
        && Steps.of(List.of(ProcessorDefinitionHelper.getRoute(step))).stream()
            .noneMatch(other -> AddedStepCheck.names(other).contains("variable.request"))) {
      findings.add(
          Finding.at(
              step,
              "only a statement with `outputHeader` can read the request",
              "Add `?outputHeader=NAME`, with the header that it fills."));
    }
  }

  private void configure(JdbcEndpoint jdbc) {
    // Stop the `jdbc` step from committing the message's transaction after its statement.
    jdbc.setResetAutoCommit(false);
    jdbc.setPrepareStatementStrategy(new JdbcValues(TableVersions.of(camel)));
  }

  private void configure(SqlEndpoint sql, Statement statement) {
    if (sql.getOutputType() == SqlOutputType.StreamList) {
      // Stream rows on the handler's connection, because a new one would miss uncommitted changes.
      sql.getJdbcTemplate().setDataSource(new TransactionAwareDataSourceProxy(dataSource));
    } else if (sql.getOutputType() == SqlOutputType.SelectOne && sql.getOutputClass() == null) {
      StepResults.noticeRows(sql);
    }
    SqlParameterBinder binder = new SqlParameterBinder('#', TableVersions.of(camel));
    if (sql.isBatch()) {
      binder.requireList();
    }
    sql.setPrepareStatementStrategy(binder);
    // Set a dummy parameter count, or Camel would ask PostgreSQL for it on every message.
    // SqlParameterBinder counts the parameters itself.
    sql.setParametersCount(1);
    if (statement != null) {
      CheckedUpdates.watch(sql, statement, binder);
    }
  }

  /** Creates an SQL endpoint that keeps each #, which Camel would turn into ? even in literals. */
  private Endpoint sqlEndpoint(String uri) throws Exception {
    SqlComponent component = camel.getComponent("sql", SqlComponent.class);
    boolean before = component.isUsePlaceholder();
    component.setUsePlaceholder(false);
    try {
      Endpoint beforeReload = camel.hasEndpoint(uri);
      if (beforeReload != null) {
        camel.removeEndpoint(beforeReload);
      }
      return camel.getEndpoint(uri);
    } finally {
      component.setUsePlaceholder(before);
    }
  }

  private Finding refused(ProcessorDefinition<?> step, String component) {
    if (component.equals("sql-stored")) {
      return Finding.at(
          step,
          "`sql-stored` is not supported, because its parameters would not be checked for missing values and wrong types",
          "Write `CALL name(:#value)` in a `sql` step, or `SELECT name(:#value)` for a function.");
    }
    if (camel.getComponent(component, true, false) == null) {
      return StepCheck.missing(
          step,
          component,
          "Use one of %s. If it only transforms or validates, %s"
              .formatted(String.join(", ", file.components), Jars.howToAdd(camel, component)));
    }
    if (!file.inTransaction) {
      return Finding.at(
          step,
          "`%s` is not supported in %s, which may run more than once and has no transaction"
              .formatted(component, file.fileName),
          "Read with a `sql` step, and write in handle.camel.yaml.");
    }
    return Finding.at(
        step,
        "`%s` works outside the message's transaction: what it does stays after a rollback and is done again when the message is redelivered"
            .formatted(component),
        RouteFile.CALL.components.contains(component)
            ? "Call it before the transaction, in call.camel.yaml."
            : "Write to the database; to send an event, call outbox_put() in a `sql` step.");
  }

  /** Returns the step's statement, or null if it runs the body. */
  @SuppressWarnings("ReferenceEquality") // Only this very pool joins the transaction.
  private Statement check(ProcessorDefinition<?> step, SqlEndpoint sql) throws Exception {
    if (sql.getDataSource() != dataSource && !(sql.getDataSource() instanceof JoinedDataSource)) {
      findings.add(
          Finding.at(
              step,
              "this data source is not the one that the message's transaction uses",
              "Remove `dataSource`."));
    }
    if (sql.isUseMessageBodyForSql()) {
      checkBody(step, '#', true);
      return null;
    }
    Statement statement =
        Statement.of(sql.getQuery(), camel, step).with(CheckedUpdates.option(sql), step);
    statements.add(statement);
    // Make the endpoint run exactly the SQL text that was just checked.
    sql.setQuery(statement.placeholders().sql());
    return statement;
  }

  /**
   * Checks a step that runs the body as SQL. The SQL must be constant, to prevent SQL injection.
   *
   * @param parameters whether the step binds parameters; if not, a question mark is literal SQL
   */
  private void checkBody(ProcessorDefinition<?> step, char mark, boolean parameters)
      throws Exception {
    List<ProcessorDefinition<?>> steps = Steps.sequence(step);
    int i = steps.indexOf(step) - 1;
    while (i >= 0 && KEEP_BODY.contains(steps.get(i).getShortName())) {
      i--;
    }
    String statement =
        i >= 0 && steps.get(i) instanceof SetBodyDefinition body
            ? Steps.constant(body.getExpression())
            : null;
    if (statement == null) {
      findings.add(
          Finding.at(
              step,
              "this step runs the body as SQL, so whoever publishes a message could run any"
                  + " statement",
              "Put `setBody` with a `constant` statement directly before it, and pass values as"
                  + " headers: `:?name` with `useHeadersAsParameters: true`."));
    } else {
      String jdbc = parameters ? statement : statement.replaceAll("\\?\\??", "??");
      Statement inline = Statement.inline(jdbc, mark, step).with(Statement.NoRows.SCRIPT, null);

      statements.add(inline);
    }
  }
}
