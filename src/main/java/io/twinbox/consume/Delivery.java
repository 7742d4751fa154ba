package io.twinbox.consume;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.pubsub.v1.PubsubMessage;
import io.opentelemetry.context.Scope;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.handler.call.CallOutcome;
import io.twinbox.handler.call.Pace.Permit;
import io.twinbox.pubsub.Messages;
import java.time.Instant;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.SafeCopyProperty;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;

/** A message on its way through the route attempt, fresh from the subscription or stored. */
final class Delivery implements SafeCopyProperty {

  /** The subscription, or the table of stored messages. */
  interface Source extends AckReplyConsumer {

    /** Applies or stores the message, or throws why it could do neither. */
    void attempt(Delivery delivery);

    /** False once the process or its route stops. A message that waits is then given up. */
    boolean isOpen();

    /** Whether the message is from a table that may have been restored since. */
    default boolean isOutdated() {
      return false;
    }

    /** Whether the message's transaction may take the next stored one of its ordering key. */
    default boolean mayTakeNext() {
      return false;
    }

    /** Gets that message from {@code take-stored.sql} after the commit. */
    default void tookNext(Map<String, Object> row) {}
  }

  /**
   * The row of a stored message.
   *
   * @param failedAt null if it has only waited for its turn
   * @param keyAssigned whether its key is from an operator, and not the message's own
   */
  record Row(long id, Instant failedAt, boolean keyAssigned) {}

  private static final String PROPERTY = "delivery";

  final PubsubMessage message;

  /** Null if the message has no usable key. */
  final String key;

  /** Null if the message is fresh. */
  final Row row;

  final Source source;

  /** What has become of the consumer's call. */
  final CallOutcome call = new CallOutcome();

  /** The permit for its call. It is set before the attempt, and released by the worker. */
  Permit permit;

  /** Stays set if the call fails, because an edited route may hide that. */
  boolean callUnfinished;

  private long memory;
  private boolean keepsOrder = true;
  private boolean mayShare;
  private volatile boolean committed;
  private volatile boolean hasToWait;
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
      // It would not be stored either.
      exchange.getMessage().removeHeader(GooglePubsubConstants.ORDERING_KEY);
    }
    // Out of reach of a handler's removeProperties.
    exchange.getExchangeExtension().setSafeCopyProperty(PROPERTY, this);
  }

  boolean isStored() {
    return row != null;
  }

  /**
   * The ordering key whose stored messages come before this one, or null. A stored message is only
   * taken when it is the first of its key.
   */
  String waitsFor() {
    return isStored() || !keepsOrder ? null : Messages.orderingKey(message);
  }

  RetryException notInTurn() {
    return new RetryException(
        Retry.IN_TURN,
        "An earlier message with ordering key '%s' has not taken effect".formatted(waitsFor()));
  }

  /** Not retried: that would skip the route consume, and apply what its filter has left out. */
  static RetryException mishandled() {
    return new RetryException(
        Retry.NEVER,
        "The built-in routes did not apply the message exactly once. See docs/edit-built-in-routes.md");
  }

  /** Lets it overtake stored messages of its ordering key. */
  void ignoreOrder() {
    keepsOrder = false;
  }

  void needsMemory(long bytes) {
    memory = bytes;
  }

  /** The bytes of heap that it will need, or 0 if they are too few to matter. */
  long memory() {
    return memory;
  }

  /** A message gets one try in a shared transaction. */
  void stopSharing() {
    mayShare = false;
  }

  boolean mayShare() {
    return mayShare && memory == 0 && !heldBack;
  }

  /** A transaction has been committed that applied it, or found it to be a duplicate. */
  void committed() {
    committed = true;
  }

  boolean mayBeAcknowledged() {
    return committed || hasToWait;
  }

  /** Its attempt has ended with storing it. */
  void postpone() {
    hasToWait = true;
  }

  boolean holdsBackItsLane() {
    return hasToWait && waitsFor() != null;
  }

  /** Has it stored without an attempt, because the message before it in its lane has to wait. */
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
