package io.twinbox.handler.call;

import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.sql.Timestamp;

/** The outcome of a message's call in one attempt. It is stored if the attempt fails. */
public final class CallOutcome {

  static final String SETTLE =
      "Look at the service, then run call-answer or call-never-made. The latter is only safe if the service has acted on no request of the call";

  /** The start time that identifies this attempt's call, or null if no call was needed. */
  public Timestamp began;

  /** The response that the handler receives, or null if there is none. */
  public String response;

  /**
   * Whether it is certain that this attempt has changed nothing at the external service. If so, no
   * response is stored, and the next attempt runs the call again.
   */
  public boolean notCarriedOut;

  /** Whether the call has failed after one of its requests had succeeded. */
  public boolean partlyDone;

  /**
   * Discards the saved lookup results of a call that has sent no write request. It runs in the
   * transaction that stores the message, if the attempt fails after its call.
   */
  public Runnable releaseRows = () -> {};

  /**
   * Uses the record of a call that was begun before {@code call.camel.yaml} was removed.
   *
   * @param storedResponse the stored response, or null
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
