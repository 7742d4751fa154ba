package io.twinbox.call;

import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.sql.Timestamp;

/** The outcome of a message's call in one attempt. It is stored if the attempt fails. */
public final class CallOutcome {

  static final String SETTLE =
      "Look at the service, then run call-answer or call-never-made. The latter is only safe if the service has acted on no request of the call";

  /**
   * When this attempt to call the external service began, or null if no call was needed. The time
   * also identifies the attempt in the database.
   */
  public Timestamp began;

  /** The response that the handler receives, or null if there is none. */
  public String response;

  /** The service's error response. "" clears that of an earlier attempt, and null keeps it. */
  public String refusal;

  /**
   * Whether this attempt certainly had no effect at the external service. An earlier attempt may
   * still have had one. If true, the response is not stored, so the next attempt runs the call
   * again.
   */
  public boolean notCarriedOut;

  /** Whether the call has had an effect on which the handler has to act. */
  public boolean needsBooking;

  /** Whether a call with several HTTP requests has failed after one of them had succeeded. */
  public boolean partlyDone;

  /** Whether the host that the message chooses was unavailable, or null if it was not tried. */
  public Boolean hostIsDown;

  /**
   * Runs when a failed message is stored. Deletes the call's cached SQL results, so that the retry
   * reads current data. Does nothing if the call has sent a write request.
   */
  public Runnable releaseRows = () -> {};

  /**
   * Uses the saved response of a call whose {@code call.camel.yaml} has since been deleted. Throws
   * if the call's outcome is unknown, because it can no longer be retried.
   *
   * @param storedResponse the saved response, or null
   * @param isOpen whether the external service may have acted on a request
   */
  public void ofRemovedRoute(String storedResponse, boolean isOpen) {
    response = storedResponse == null ? response : storedResponse;
    if (response == null && isOpen) {
      throw new RetryException(
          Retry.NEVER,
          "The service may have acted on the message's call, and call.camel.yaml has been removed since. "
              + SETTLE);
    }
  }
}
