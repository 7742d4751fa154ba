package io.twinbox.consume;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.pubsub.v1.PubsubMessage;
import io.opentelemetry.context.Scope;
import io.twinbox.call.CallOutcome;
import io.twinbox.call.CallThrottle.Permit;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.pubsub.Messages;
import java.time.Instant;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.SafeCopyProperty;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;

/**
 * The state of one attempt to apply a message. The message comes either directly from Pub/Sub or
 * from the table of stored messages.
 */
final class Delivery implements SafeCopyProperty {

  /** Where a message comes from: the subscription, or the table of stored messages. */
  interface Source extends AckReplyConsumer {

    /** Applies or stores the message, and throws if it can do neither. */
    void attempt(Delivery delivery);

    /** Returns false once the process or its route stops. Waiting messages are then given back. */
    boolean isOpen();

    /** Whether the database may have been restored since the message was read from it. */
    default boolean isOutdated() {
      return false;
    }

    /** Whether this message's transaction may claim the next stored message of its ordering key. */
    default boolean mayTakeNext() {
      return false;
    }

    /** Hands over the stored message to process next. Called after the transaction commits. */
    default void tookNext(Map<String, Object> row) {}
  }

  /**
   * The row of a stored message.
   *
   * @param failedAt when the last attempt failed, or null if the message has never failed
   * @param keyAssigned whether an operator has assigned the message key
   * @param hasLostAttempt whether an earlier attempt has ended without a result
   */
  record Row(long id, Instant failedAt, boolean keyAssigned, boolean hasLostAttempt) {}

  private static final String PROPERTY = "delivery";

  final PubsubMessage message;

  /** The message key, or null if the message has no usable one. */
  final String key;

  /** The row of a stored message, or null if the message is fresh from Pub/Sub. */
  final Row row;

  final Source source;

  final CallOutcome call = new CallOutcome();

  Permit permit;

  /**
   * True while the call to the external service is running, and after it has failed. This keeps the
   * handler from running even if a route swallows the call's exception.
   */
  boolean callUnfinished;

  /** Whether the message may have crashed the process before. See {@link LastCrash}. */
  boolean isSuspect;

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
      // This consumer ignores ordering, so a retried message has no ordering key. Remove the header
      // on the first attempt too, so that the handler sees the same on every attempt.
      exchange.getMessage().removeHeader(GooglePubsubConstants.ORDERING_KEY);
    }
    // Use a safe-copy property, so that a handler's removeProperties step cannot remove it.
    exchange.getExchangeExtension().setSafeCopyProperty(PROPERTY, this);
  }

  boolean isStored() {
    return row != null;
  }

  /**
   * Returns the ordering key to check for earlier stored messages, or null if no check is needed. A
   * stored message needs none, because it only runs once it is first in line.
   */
  String waitsFor() {
    return isStored() || !keepsOrder ? null : Messages.orderingKey(message);
  }

  RetryException notInTurn() {
    return new RetryException(
        Retry.IN_TURN,
        "An earlier message with ordering key '%s' has not been applied yet".formatted(waitsFor()));
  }

  /**
   * Returns the error for a message that edited built-in routes have skipped or applied twice. The
   * message is not retried, because a retry would bypass any filter in {@code consume.camel.yaml}.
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

  /** Returns the bytes of heap to reserve for this message. Small messages reserve none. */
  long memory() {
    return memory;
  }

  void stopSharing() {
    mayShare = false;
  }

  boolean mayShare() {
    return mayShare && !isSuspect && memory == 0 && !heldBack;
  }

  void committed() {
    committed = true;
  }

  boolean mayBeAcknowledged() {
    return committed || postponed;
  }

  void postpone() {
    postponed = true;
  }

  boolean holdsBackLaterMessages() {
    return postponed && waitsFor() != null;
  }

  /**
   * Marks the message to be stored without running the handler, because an earlier message with the
   * same ordering key has not been applied yet.
   */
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
