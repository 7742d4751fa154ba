package io.twinbox.consume;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.pubsub.v1.PubsubMessage;
import io.opentelemetry.context.Scope;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.handler.call.CallOutcome;
import io.twinbox.handler.call.CallThrottle.Permit;
import io.twinbox.pubsub.Messages;
import java.time.Instant;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.SafeCopyProperty;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;

/** One attempt's state for a message that is fresh from Pub/Sub or was stored in the database. */
final class Delivery implements SafeCopyProperty {

  /** Where a message comes from: the subscription, or the table of stored messages. */
  interface Source extends AckReplyConsumer {

    /** Applies or stores the message, and throws if it can do neither. */
    void attempt(Delivery delivery);

    /**
     * Returns false once the source stops. Fresh messages that have not started are then nacked,
     * and a failure to store a message is no longer retried.
     */
    boolean isOpen();

    /** Whether the database may have been restored since the message was read from it. */
    default boolean isOutdated() {
      return false;
    }

    /** Whether this transaction may also claim the next stored message with its ordering key. */
    default boolean mayTakeNext() {
      return false;
    }

    /** Receives the next stored message, once the transaction that claimed it has committed. */
    default void tookNext(Map<String, Object> row) {}
  }

  /**
   * The row of a stored message.
   *
   * @param failedAt when the last attempt failed, or null if the message has never failed
   * @param keyAssigned whether an operator has assigned the message key
   */
  record Row(long id, Instant failedAt, boolean keyAssigned) {}

  private static final String PROPERTY = "delivery";

  final PubsubMessage message;

  /** The message key, or null if the message has no usable one. */
  final String key;

  /** The row of a stored message, or null if the message is fresh from Pub/Sub. */
  final Row row;

  final Source source;

  final CallOutcome call = new CallOutcome();

  /** The permit to call the external service, which is acquired before the attempt. */
  Permit permit;

  /** Stays true after a failed call, so the handler cannot run even if a route hides the error. */
  boolean callUnfinished;

  private long memory;
  private boolean keepsOrder = true;
  private boolean mayShare;
  private volatile boolean committed;
  private volatile boolean postponed;
  private boolean heldBack;
  private Scope trace;

  Delivery(PubsubMessage message, String key, Row row, Source source) {
    this.message = message;
    this.key = key;
    this.row = row;
    this.source = source;
    this.mayShare = key != null && row == null;
  }

  static Delivery of(Exchange exchange) {
    return exchange.getExchangeExtension().getSafeCopyProperty(PROPERTY, Delivery.class);
  }

  void fill(Exchange exchange) {
    Messages.copy(message, exchange.getMessage());
    if (!keepsOrder) {
      // Remove the ordering key, which the handler would not get on a retry either.
      exchange.getMessage().removeHeader(GooglePubsubConstants.ORDERING_KEY);
    }
    // Use a safe-copy property, which a handler's removeProperties step cannot remove.
    exchange.getExchangeExtension().setSafeCopyProperty(PROPERTY, this);
  }

  boolean isStored() {
    return row != null;
  }

  /**
   * Returns the ordering key whose stored messages must be applied before this message, or null. A
   * stored message waits for none, because it is claimed only when it is first in its order.
   */
  String waitsFor() {
    return isStored() || !keepsOrder ? null : Messages.orderingKey(message);
  }

  /** Returns the error with which this message is held back behind an earlier stored message. */
  RetryException notInTurn() {
    return new RetryException(
        Retry.IN_TURN,
        "An earlier message with ordering key '%s' has not been applied yet".formatted(waitsFor()));
  }

  /**
   * Returns the error for built-in routes that were edited unsafely. The message is not retried,
   * because a retry skips the route {@code consume}, and so any filter that a user has added there.
   */
  static RetryException mishandled() {
    return new RetryException(
        Retry.NEVER,
        "The built-in routes did not apply the message exactly once. See docs/edit-built-in-routes.md");
  }

  /** Lets this message overtake stored messages that have the same ordering key. */
  void ignoreOrder() {
    keepsOrder = false;
  }

  void needsMemory(long bytes) {
    memory = bytes;
  }

  /** Returns the bytes of heap that applying the message needs, or 0 for a small message. */
  long memory() {
    return memory;
  }

  /** Makes the next attempt use its own transaction, after a shared transaction has failed. */
  void stopSharing() {
    mayShare = false;
  }

  boolean mayShare() {
    return mayShare && memory == 0 && !heldBack;
  }

  /** Records the commit of a transaction that applied the message or found it to be a duplicate. */
  void committed() {
    committed = true;
  }

  boolean mayBeAcknowledged() {
    return committed || postponed;
  }

  /** Marks the message as stored for a later attempt. */
  void postpone() {
    postponed = true;
  }

  boolean holdsBackLaterMessages() {
    return postponed && waitsFor() != null;
  }

  /** Marks the message to be stored unattempted, behind an earlier one with its ordering key. */
  void holdBack() {
    heldBack = true;
  }

  boolean isHeldBack() {
    return heldBack;
  }

  void beginTrace(Scope scope) {
    trace = scope;
  }

  void endTrace() {
    trace.close();
  }

  @Override
  public Delivery safeCopy() {
    return this;
  }
}
