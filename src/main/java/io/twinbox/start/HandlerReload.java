package io.twinbox.start;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.twinbox.check.Rules;
import io.twinbox.check.TopicCheck;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Changes;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.route.EditableRoute;
import io.twinbox.route.TopicCamel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.spring.boot.CamelContextConfiguration;
import org.apache.camel.spring.spi.ApplicationContextBeanRepository;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.stereotype.Component;
import org.springframework.util.DigestUtils;

/**
 * Reloads the handler and its statements when they are edited. Camel's own reload would stop every
 * route before it reads the edited file, and leave none if the file is broken.
 */
@Component
@ConditionalOnRouteSet("consume")
@ConditionalOnProperty("twinbox.reload")
public class HandlerReload implements CamelContextConfiguration, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.reload");

  private static final int POLLS_BETWEEN_RETRIES = 8;

  private final Path topicDir;
  private final Environment settings;
  private final DataSource dataSource;
  private final RouteLoader loader;
  private final ApplicationContext beans;
  private final Changes changes;
  private String text;
  private List<Finding> findings = List.of();
  private long polls;

  /** This session is open while an edit cannot be loaded. overview.sql finds it by its name. */
  private Connection marker;

  HandlerReload(
      TwinboxProperties properties,
      Environment settings,
      DataSource dataSource,
      RouteLoader loader,
      ApplicationContext beans) {
    this.loader = loader;
    this.beans = beans;
    this.topicDir = properties.topicDir();
    this.settings = settings;
    this.dataSource = dataSource;
    this.changes = new Changes(List.of(topicDir));
    this.text = read();
  }

  @Override
  public void beforeApplicationStart(CamelContext camel) {
    // The handler is loaded by RouteLoader.
  }

  @Override
  public void afterApplicationStart(CamelContext camel) {
    camel
        .getExecutorServiceManager()
        .newSingleThreadScheduledExecutor(this, "reload")
        .scheduleWithFixedDelay(() -> poll(camel), 0, 250, TimeUnit.MILLISECONDS);
  }

  private void poll(CamelContext camel) {
    try {
      if (!changes.poll().isEmpty()
          || (++polls % POLLS_BETWEEN_RETRIES == 0 && waitsForDatabase())) {
        reload(camel);
      }
    } catch (Exception e) {
      log.warn("The handler could not be reloaded: {}", Causes.describe(e));
    }
  }

  /** Returns what is wrong with the edited files; if anything is, they are not used. */
  public synchronized List<Finding> reload(CamelContext camel) throws Exception {
    String edited = read();
    if (edited.equals(text) && !waitsForDatabase()) {
      return findings;
    }
    List<Finding> found =
        new ArrayList<>(Rules.ofFiles(TopicSettings.with(settings, Map.of()), List.of("consume")));
    CamelContext trial =
        TopicCamel.create(settings, dataSource, new ApplicationContextBeanRepository(beans));
    found.addAll(
        TopicCheck.checkRoutes(
            trial, topicDir, dataSource, folder -> true, new TopicCheck.Listener() {}));
    if (found.isEmpty()) {
      try {
        loader.loadConsumer(camel);
      } catch (StartupException e) {
        found.addAll(e.findings());
      }
    }
    boolean isNews = !edited.equals(text) || !found.equals(findings);
    text = edited;
    findings = found;
    if (findings.isEmpty()) {
      close();
      log.info("Reloaded the handler and its statements.");
    } else if (isNews) {
      log.warn(
          "The edited handler has errors. The previous one keeps running.\n{}{}",
          findings.stream().map(Finding::toString).collect(Collectors.joining("\n")),
          waitsForDatabase()
              ? "\nThe edit is loaded as soon as it fits the database (docs/handlers.md#change-your-own-tables)."
              : "");
      markAsOutdated();
    }
    return findings;
  }

  private synchronized boolean waitsForDatabase() {
    return findings.stream().anyMatch(finding -> finding.remedy().contains("migrate the database"));
  }

  private void markAsOutdated() throws SQLException {
    close();
    marker =
        DriverManager.getConnection(
            settings.getProperty("spring.datasource.url"),
            settings.getProperty("spring.datasource.username"),
            settings.getProperty("spring.datasource.password"));
    byte[] consumer = settings.getRequiredProperty("twinbox.consumer").getBytes(UTF_8);
    marker.setClientInfo(
        "ApplicationName", "twinbox outdated " + DigestUtils.md5DigestAsHex(consumer));
  }

  @Override
  public synchronized void close() {
    JdbcUtils.closeConnection(marker);
  }

  /** Returns the content of all files that the routes may use. */
  private String read() {
    StringBuilder all = new StringBuilder();
    List<Path> files = new ArrayList<>(Folders.list(topicDir, "[!.]*"));
    // An edit of these copies takes effect only with a restart.
    EditableRoute.copiedInto(topicDir).stream()
        .filter(route -> route != EditableRoute.APPLY)
        .forEach(route -> files.remove(route.fileIn(topicDir)));
    for (Path file : files) {
      if (Files.isRegularFile(file) && !Folders.name(file).matches(".*(\\.test\\.yaml|\\.md|~)")) {
        // Whatever its encoding: the check reports it.
        all.append(file).append(TopicFile.beginning(file));
      }
    }
    return all.toString();
  }
}
