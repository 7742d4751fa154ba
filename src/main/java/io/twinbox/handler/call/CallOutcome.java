package io.twinbox.handler.call;

import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.sql.Timestamp;

/** The outcome of a message's call in one attempt. It is stored if the attempt fails. */
public final class CallOutcome {

  static final String SETTLE =
      "Look at the service, then run call-answer or call-never-made. The latter is only safe if the service has carried out no request of the call";

  /** Identifies the attempt in the table of calls. Null if it had nothing to call. */
  public Timestamp began;

  /** What the handler gets. Null if there is none, or the route has made no request. */
  public String response;

  /**
   * Whether this attempt has certainly had no effect at the service. Its response is then not
   * stored, so that the next attempt runs the call again.
   */
  public boolean notCarriedOut;

  /** Whether the call has failed after one of its requests had succeeded. */
  public boolean partlyDone;

  /** Runs in the transaction that stores the message, if the attempt fails after its call. */
  public Runnable releaseRows = () -> {};

  /**
   * Takes over a call that was made before {@code call.camel.yaml} was removed.
   *
   * @param answer the stored response, or null
   * @param isOpen whether a request may have taken effect
   */
  public void ofRemovedRoute(String answer, boolean isOpen) {
    response = answer == null ? response : answer;
    if (response == null && isOpen) {
      throw new RetryException(
          Retry.NEVER,
          "The message's call may have taken effect, and call.camel.yaml has been removed since. "
              + SETTLE);
    }
  }
}
