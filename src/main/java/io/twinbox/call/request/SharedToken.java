package io.twinbox.call.request;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.Causes;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;

/**
 * Caches an OAuth2 token for all calls in a process. Camel's own cache would fetch a token for each
 * URL path and each waiting thread, and would keep a token after a 401.
 */
final class SharedToken {

  interface Fetch {
    String run() throws IOException, HttpException;
  }

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The longest backoff between OAuth2 token requests. Issuers may allow only 1,000 a month. */
  private static final long MAX_PAUSE_SECONDS = 600;

  /** The longest wait after a failed token request. It is short, as failures use up no quota. */
  private static final long MAX_PAUSE_AFTER_FAILURE_SECONDS = 30;

  private final InstantSource clock;
  private final long defaultSeconds;
  private final long marginSeconds;

  private String response;
  private String failure;
  private Instant fetchedAt = Instant.MIN;
  private Instant usedUntil = Instant.MIN;

  /** The minimum time between OAuth token requests. It doubles while the tokens do not work. */
  private long pauseSeconds;

  SharedToken(InstantSource clock, long defaultSeconds, long marginSeconds) {
    this.clock = clock;
    this.defaultSeconds = defaultSeconds;
    this.marginSeconds = marginSeconds;
  }

  /** Returns the cached token or fetches one. If the fetch fails, waiting threads fail too. */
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
