package io.twinbox.config;

import org.springframework.core.env.Environment;

/** The settings with which a local run sends the requests of calls to its own stand-in. */
public final class StandIn {

  /** The stand-in's URL under {@code twinbox run}. */
  public static final String URL = "local-run.stand-in";

  /** Passes that URL to {@code serve}, which stays as strict about settings as in production. */
  public static final String URL_FOR_SERVE = "local-run.send-requests-to";

  /** The only database in which {@code serve} may book the stand-in's responses. */
  public static final String DATABASE = "local-run.database";

  public static final String ALLOWED_HOSTS = "local-run.allowed-hosts";

  private StandIn() {}

  public static boolean isLocalRun(Environment settings) {
    return settings.containsProperty(URL);
  }
}
