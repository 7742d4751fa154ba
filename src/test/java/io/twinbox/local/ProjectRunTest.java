package io.twinbox.local;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.twinbox.route.EditableRoute;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
class ProjectRunTest {

  /** A server that asks for any free port, as the stand-ins do, gets this port or a higher one. */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "spring.main.web-application-type", "none",
          "spring.jmx.enabled", "false",
          "camel.main.jmx-enabled", "false");

  private final StringWriter out = new StringWriter();
  @TempDir private Path topic;
  private long saves;

  private ProjectRun newRun() throws IOException {
    Files.writeString(topic.resolve("topic.properties"), "topic.name=orders\n");
    return new ProjectRun(
        List.of(topic), SETTINGS, 0, (backends, console) -> true, new PrintWriter(out));
  }

  @Test
  void postgresGetsAPortThatNoStandInCanTakeAndKeepsItAfterARestart() throws IOException {
    try (ProjectRun run = newRun()) {
      assertThat(run.start(true)).as("%s", out).isTrue();
      int port = run.backends().postgres.port();
      assertThat(port).isLessThan(FIRST_EPHEMERAL_PORT);

      assertThat(run.start(true)).as("%s", out).isTrue();
      assertThat(run.backends().postgres.port()).isEqualTo(port);
    }
  }

  @Test
  void twoEditedCopiesRestartTheirFoldersOnceAndLeaveNothingBehind() throws Exception {
    addConsumers();
    try (ProjectRun run = newRun()) {
      Edits edits = new Edits(List.of(topic));
      assertThat(run.start(true)).as("%s", out).isTrue();
      long contexts = liveCamelContexts();
      LoggerContext log = (LoggerContext) LoggerFactory.getILoggerFactory();
      int listeners = log.getCopyOfListenerList().size();

      save("publish.camel.yaml", EditableRoute.PUBLISH.newCopy());
      save("mail/consume.camel.yaml", EditableRoute.CONSUME.newCopy());

      assertThat(outputOfPolls(run, edits))
          .containsOnlyOnce("Starting again ...")
          .contains(": dispatch", "mail: consume")
          .doesNotContain("audit: consume");
      assertThat(LoggerFactory.getLogger("only.in.audit").isTraceEnabled()).isTrue();
      assertEventReachesBothConsumers(run);
      eventually().until(() -> liveCamelContexts() <= contexts);
      assertThat(log.getCopyOfListenerList()).hasSizeLessThanOrEqualTo(listeners);
    }
  }

  @Test
  void aMistakeInAnEditedCopyStopsAllFoldersUntilItIsFixed() throws Exception {
    addConsumers();
    try (ProjectRun run = newRun()) {
      Edits edits = new Edits(List.of(topic));
      assertThat(run.start(true)).as("%s", out).isTrue();
      String copy = EditableRoute.CONSUME.newCopy();

      save("audit/consume.camel.yaml", copy.replace("direct:attempt", "direct:other"));

      assertThat(outputOfPolls(run, edits))
          .contains("audit did not start.", "Waiting for your fix");
      String sessions =
          "SELECT pid FROM pg_stat_activity WHERE application_name ~ '^twinbox(?!_throwaway)'";
      eventually().until(() -> run.backends().jdbc.queryForList(sessions).isEmpty());

      save("audit/consume.camel.yaml", copy);

      assertThat(outputOfPolls(run, edits))
          .contains(": dispatch", "audit: consume", "mail: consume");
      assertEventReachesBothConsumers(run);
    }
  }

  private void addConsumers() throws IOException {
    for (String name : List.of("audit", "mail")) {
      Files.createDirectory(topic.resolve(name));
      save(
          name + "/topic.properties",
          "topic.name=orders\nsubscription.name=%s\ntwinbox.consumer=%1$s\nlogging.level.only.in.%1$s=TRACE"
              .formatted(name));
      save(name + "/handle.camel.yaml", "- from: {uri: 'direct:handle', steps: [log: handled]}");
    }
  }

  private void save(String name, String text) throws IOException {
    Files.setLastModifiedTime(
        Files.writeString(topic.resolve(name), text), FileTime.fromMillis(++saves * 1_000));
  }

  private String outputOfPolls(ProjectRun run, Edits edits) {
    out.getBuffer().setLength(0);
    for (int poll = 0; poll < 5; poll++) {
      run.follow(edits);
    }
    return out.toString();
  }

  private static void assertEventReachesBothConsumers(ProjectRun run) {
    JdbcTemplate jdbc = run.backends().jdbc;
    jdbc.execute("SELECT outbox_put('orders', 'a payload')");
    eventually().until(() -> jdbc.queryForList("TABLE transactional_inbox").size() == 2);
  }

  private static long liveCamelContexts() throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {null},
                new String[] {String[].class.getName()});
    Matcher line =
        Pattern.compile("(\\d+) +\\d+ +\\S+\\.SpringBootCamelContext\\s")
            .matcher(histogram.toString());
    assertThat(line.find()).isTrue();
    return Long.parseLong(line.group(1));
  }
}
