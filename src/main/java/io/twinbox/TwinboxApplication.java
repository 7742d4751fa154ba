package io.twinbox;

import io.twinbox.command.Commands;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.serve.CommandSettings;
import io.twinbox.serve.StartLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.boot.micrometer.metrics.autoconfigure.logging.logback.LogbackMetricsAutoConfiguration;
import org.springframework.boot.security.oauth2.client.autoconfigure.OAuth2ClientAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Runs the route sets that {@code TWINBOX_ROUTES} names, until it is told to stop; {@code produce}
 * without a schedule runs once and ends the process with its exit code. With a command ({@code java
 * -jar twinbox.jar status}) it does that instead and starts nothing.
 */
// The login reads the settings of OAuth 2 itself, so that no start depends on the issuer.
// Logback's metrics add a filter for each folder, which slows down even the log statements that are
// turned off.
@SpringBootApplication(
    exclude = {OAuth2ClientAutoConfiguration.class, LogbackMetricsAutoConfiguration.class})
@ConfigurationPropertiesScan
public class TwinboxApplication {

  public static void main(String[] args) {
    refuseUnreadSettingsFile();
    if (Commands.isFor(args)) {
      System.exit(Commands.run(TwinboxApplication::run, null, args));
    }
    run(args);
  }

  /** The archive's launcher removes the variable once it has read the file. */
  public static void refuseUnreadSettingsFile() {
    if (!System.getenv().getOrDefault("TWINBOX_ENV_FILE", "").isEmpty()) {
      System.err.println(
          "Only bin/twinbox of the archive reads TWINBOX_ENV_FILE. Unset it, and pass the settings as variables, for example with docker run --env-file.");
      System.exit(2);
    }
  }

  /** Runs the route sets; returns while they run, or ends the process. */
  public static void run(String... args) {
    SpringApplication application = new SpringApplication(TwinboxApplication.class);
    // A shutdown hook waits for the start, which may wait for the database for minutes. So it is
    // added just before the routes start. Until then there is no work to finish.
    application.setRegisterShutdownHook(false);
    application.addInitializers((GenericApplicationContext starting) ->
        starting.registerBean(
            SmartInitializingSingleton.class, () -> starting::registerShutdownHook));
    application.addInitializers(starting -> {
      ConfigurableEnvironment settings = starting.getEnvironment();
      if (settings.containsProperty(CommandSettings.IS_COMMAND)) {
        settings
            .getPropertySources()
            .addAfter("commandLineArgs", CommandSettings.ownVariables(settings));
      }
    });
    ConfigurableApplicationContext context;
    try {
      context = application.run(args);
    } catch (Throwable failure) {
      // Spring Boot has said why. Threads of clients already started must not keep a process alive
      // that does nothing.
      System.exit(1);
      return;
    }
    Logger log = LoggerFactory.getLogger("io.twinbox.startup");
    String database = StartLog.versionAndDatabase(context.getEnvironment());
    TwinboxProperties properties = context.getBean(TwinboxProperties.class);
    if (properties.migrations().equals("only")) {
      log.info("{}, whose tables are now up to date", database);
    }
    if (context.getBeanProvider(ExitCodeGenerator.class).stream().findAny().isPresent()) {
      System.exit(SpringApplication.exit(context));
    }
    log.info(
        "{}, and runs {}",
        database,
        StartLog.routeSets(properties.routes(), context.getEnvironment()));
  }
}
