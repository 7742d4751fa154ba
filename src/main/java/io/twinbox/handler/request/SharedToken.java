package io.twinbox.handler.request;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.Causes;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;

/**
 * The OAuth2 token that all calls of a process use. Camel's own cache fetches one for each path and
 * each waiting thread, and keeps it after a 401.
 */
final class SharedToken {

  /** Returns the body of the token endpoint's response, or throws. */
  interface Fetch {
    String run() throws IOException, HttpException;
  }

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Some issuers allow only 1,000 tokens a month. */
  private static final long MAX_PAUSE_SECONDS = 600;

  /** A failed fetch uses up no token, and calls should go on soon after the issuer is back. */
  private static final long MAX_PAUSE_AFTER_FAILURE_SECONDS = 30;

  private final InstantSource clock;
  private final long defaultSeconds;
  private final long marginSeconds;

  private String response;
  private String failure;
  private Instant fetchedAt = Instant.MIN;
  private Instant usedUntil = Instant.MIN;

  /** The least time from one fetch to the next. It doubles until the service accepts a token. */
  private long pauseSeconds;

  SharedToken(InstantSource clock, long defaultSeconds, long marginSeconds) {
    this.clock = clock;
    this.defaultSeconds = defaultSeconds;
    this.marginSeconds = marginSeconds;
  }

  /** Callers that have waited for a fetch share its result, also if it has failed. */
  synchronized String get(Fetch fetch) throws IOException {
    if (!clock.instant().isBefore(usedUntil)) {
      pauseSeconds = Math.min(Math.max(1, 2 * pauseSeconds), MAX_PAUSE_SECONDS);
      long seconds;
      try {
        response = fetch.run();
        seconds = JSON.readTree(response).path("expires_in").asLong(defaultSeconds) - marginSeconds;
        failure = null;
      } catch (IOException | HttpException e) {
        pauseSeconds = Math.min(pauseSeconds, MAX_PAUSE_AFTER_FAILURE_SECONDS);
        seconds = pauseSeconds;
        failure = e instanceof JacksonException ? "The response is not JSON" : Causes.describe(e);
      }
      fetchedAt = clock.instant();
      usedUntil = fetchedAt.plusSeconds(seconds);
    }
    if (failure != null) {
      throw new IOException("No OAuth2 token could be fetched. " + failure);
    }
    return response;
  }

  /** Notes the service's status for a request with a token that {@link #get} has returned. */
  synchronized void answered(String used, int status) {
    if (failure != null || !used.equals(response)) {
      return;
    }
    if (status == HttpStatus.SC_UNAUTHORIZED) {
      usedUntil = fetchedAt.plusSeconds(pauseSeconds);
    } else {
      pauseSeconds = 1;
    }
  }
}
