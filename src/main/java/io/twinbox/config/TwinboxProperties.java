package io.twinbox.config;

import jakarta.validation.Valid;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** What a process runs. {@code application.properties} documents each setting. */
@ConfigurationProperties("twinbox")
public record TwinboxProperties(
    @NotNull List<String> routes,
    @NotNull Path topicDir,
    @NotNull @Pattern(regexp = "run|wait|only", message = "must be run, wait or only")
        String migrations,
    @NotNull Duration migrationsWait,
    @NotNull @Valid Maintain maintain,
    @NotNull Operate operate,
    @NotNull Reconcile reconcile) {

  /**
   * @param payloadRetention how long payloads of published events are kept
   * @param interval pause between two rounds of retention
   */
  public record Maintain(
      // A number without a unit would be milliseconds here, and seconds in PostgreSQL.
      @NotNull
          @DurationMin(hours = 1, message = "must be at least an hour, with a unit, such as 31d")
          Duration payloadRetention,
      @NotNull Duration interval) {}

  public TwinboxProperties {
    routes = routes(routes, migrations);
  }

  /**
   * @param loginRequired false only for the local run, which listens on loopback
   * @param sampleInterval how often metrics are read from the database
   * @param showPayloads whether the operation payload is allowed
   * @param viewers addresses and domains of those who may look
   * @param operators those who may also change things
   */
  public record Operate(
      boolean loginRequired,
      @NotNull Duration sampleInterval,
      boolean showPayloads,
      String viewers,
      String operators) {}

  /**
   * @param scheduled whether maintain expects a nightly run
   */
  public record Reconcile(boolean scheduled) {}

  /** The route sets, for conditions, which are evaluated before there are beans. */
  public static List<String> routeSets(Environment environment) {
    return routes(
        Binder.get(environment).bindOrCreate("twinbox.routes", Bindable.listOf(String.class)),
        environment.getProperty("twinbox.migrations"));
  }

  /** A process that only migrates may be given the settings of one that does more. */
  private static List<String> routes(List<String> routes, String migrations) {
    return "only".equals(migrations) ? List.of() : routes;
  }
}
