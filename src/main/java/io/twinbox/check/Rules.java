package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import io.twinbox.route.CamelErrors;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.RouteCopy;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** The one list of rules, which `check`, `test`, the start of a process and a reload all use. */
public final class Rules {

  private static final InvalidQuery INVALID_QUERY = new InvalidQuery();

  static final List<Rule> ALL =
      List.of(
          new ForeignTopic(),
          new UnpublishedTopic(),
          new SharedName(),
          new SharedKeys(),
          new MisplacedCopy(),
          new UnknownSetting(),
          new InvalidSetting(),
          new UnusedFile(),
          new InvalidOperation(),
          new UnpairedTotals(),
          new QuotedSetting(),
          new WrongStartDate(),
          new LimitedRows(),
          new RandomValue(),
          new UnstableEventKey(),
          new PartialHistory(),
          new UntilAsNow(),
          new UnorderedEvents(),
          new MisleadingSchedule(),
          INVALID_QUERY,
          new UnsupportedStep(),
          new UnsafeCopy(),
          new UnsafeStatement(),
          new UncheckedWrite(),
          new UnsafeIsolation(),
          new StopInLoop(),
          new MessageAsCode(),
          new MisleadingExpression(),
          new UnusableKey(),
          new KeyWithoutEvent(),
          new ChangingRequest(),
          new ImpliedGet(),
          new UnknownOption(),
          new CarriedOver(),
          new DisputedCurrency(),
          new CredentialRead(),
          new UnescapedValue(),
          new SkippedAfterCall());

  private Rules() {}

  /** Returns the mistakes that concern several folders. */
  public static List<Finding> ofProject(Project project) {
    Report report = new Report();
    run(report, rule -> rule.project(project, report));
    return List.copyOf(report.mistakes);
  }

  /** Returns the mistakes in a folder's settings, query and other files, except its routes. */
  public static List<Finding> ofFiles(ConfigurableEnvironment settings, List<String> routeSets) {
    Report report = new Report();
    run(report, rule -> rule.files(settings, routeSets, report));
    Path dir = TopicSettings.folder(settings);
    if (routeSets.contains("produce") && Folders.hasQuery(dir)) {
      checkQuery(dir.resolve("query.sql"), settings, report);
    }
    return new ArrayList<>(report.mistakes);
  }

  public static List<Finding> ofQuery(Path file, Environment settings) {
    Report report = new Report();
    checkQuery(file, settings, report);
    return List.copyOf(report.mistakes);
  }

  private static void checkQuery(Path file, Environment settings, Report report) {
    INVALID_QUERY
        .read(file, settings, report)
        .ifPresent(query -> run(report, rule -> rule.query(query, report)));
  }

  /** Like {@link #ofFiles}, for a folder that is a part of its project, and not alone in a pod. */
  public static List<Finding> ofFolder(ConfigurableEnvironment settings, List<String> routeSets) {
    List<Finding> mistakes = ofFiles(settings, routeSets);
    Report report = new Report();
    run(report, rule -> rule.folder(settings, routeSets, report));
    mistakes.addAll(report.mistakes);
    return mistakes;
  }

  /** Reads a consumer's routes, and judges them as {@link #check} does. */
  public static List<Finding> guard(
      ConsumerFolder consumer, DataSource dataSource, Connection database) {
    consumer.read(dataSource, database);
    return check(consumer);
  }

  /** Throws one exception with all mistakes in a consumer's routes, or returns the warnings. */
  public static List<Finding> check(ConsumerFolder consumer) {
    Report report = new Report();
    run(report, rule -> rule.consumer(consumer, report));
    Stream.ofNullable(consumer.apply).forEach(copy -> run(report, rule -> rule.copy(copy, report)));
    consumer.loaded().forEach(steps -> run(report, rule -> rule.steps(steps, report)));
    if (report.mistakes.isEmpty()) {
      run(report, rule -> rule.call(consumer, report));
    }
    return warningsUnlessRefused(report, consumer.camel());
  }

  public static List<Finding> guard(RouteCopy copy, DataSource dataSource) {
    LoadedSteps steps = copy.read(dataSource, null);
    Report report = new Report();
    run(report, rule -> rule.copy(copy, report));
    run(report, rule -> rule.steps(steps, report));
    return warningsUnlessRefused(report, steps.camel());
  }

  private static List<Finding> warningsUnlessRefused(Report report, CamelContext camel) {
    StartupException.throwIfAny(CamelErrors.withoutSecrets(camel, List.copyOf(report.mistakes)));
    return List.copyOf(report.warnings);
  }

  static void run(Report report, Consumer<Rule> visit) {
    for (Rule rule : ALL) {
      report.rule = rule;
      visit.accept(rule);
    }
  }
}
