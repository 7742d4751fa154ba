package io.twinbox.handler.call;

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

  /** Whether the external service certainly did not act, so that a retry runs the call again. */
  public boolean notCarriedOut;

  /** Whether a call with several HTTP requests has failed after one of them had succeeded. */
  public boolean partlyDone;

  /**
   * Deletes the saved results of the call's SQL lookups, so that a retry reads current data. It
   * does so only if the call has sent no write request to the external service. If the message
   * fails after its call, this runs in the transaction that stores the message.
   */
  public Runnable releaseRows = () -> {};

  /**
   * Handles a message whose call began before the user removed {@code call.camel.yaml}. A saved
   * response is still passed to the handler. Throws if there is none, but the call may have been
   * made.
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
