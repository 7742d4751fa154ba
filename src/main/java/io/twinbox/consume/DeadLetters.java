package io.twinbox.consume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.CallException;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.errors.Causes;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.SqlState;
import io.twinbox.handler.HandlerGuard;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.camel.Body;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangeProperty;
import org.apache.camel.Message;
import org.apache.camel.component.direct.DirectConsumerNotAvailableException;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Turns a message into a row of the table of messages that wait, and back. */
@Component
@ConditionalOnRouteSet("consume")
public class DeadLetters {

  /** Exchange property that holds the row's id, if the message is stored. */
  static final String ID = "deadLetterId";

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");
  private static final TypeReference<Map<String, String>> STRINGS = new TypeReference<>() {};

  private final ObjectMapper json = new ObjectMapper();
  private final MessageKey keys;
  private final int maxAttempts;
  private final LogAndRetry retries;

  DeadLetters(MessageKey keys, ConsumeProperties properties, LogAndRetry retries) {
    this.keys = keys;
    this.maxAttempts = properties.maxAttempts();
    this.retries = retries;
  }

  /**
   * Returns the parameters of {@code store.sql} and {@code record-failure.sql}: the message as it
   * was received, and why it has not taken effect.
   */
  public Map<String, Object> describe(
      Exchange exchange, @ExchangeProperty(Exchange.EXCEPTION_CAUGHT) Exception failure)
      throws Exception {
    // In a batch's transaction the message may have failed because of another one.
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw failure;
    }
    Map<String, Object> letter = new HashMap<>();
    boolean heldBack = Causes.any(failure, HeldBackException.class::isInstance);
    letter.put("failures", heldBack ? 0 : 1);
    letter.put("attempts", heldBack || isBlameless(failure) ? 0 : 1);
    letter.put("reason", reason(exchange, failure));
    if (exchange.getProperty(ID) != null) {
      return letter;
    }
    Message message = exchange.getUnitOfWork().getOriginalInMessage();
    Map<String, String> attributes = attributes(message);
    String key = keys.of(attributes);
    Timestamp published = message.getHeader(GooglePubsubConstants.PUBLISH_TIME, Timestamp.class);
    letter.put("key", key);
    letter.put("messageId", message.getHeader(GooglePubsubConstants.MESSAGE_ID));
    letter.put("payload", message.getBody());
    letter.put("attributes", json.writeValueAsString(attributes));
    letter.put("publishedAt", new java.sql.Timestamp(Timestamps.toMillis(published)));
    letter.put("orderingKey", message.getHeader(GooglePubsubConstants.ORDERING_KEY));
    if (key == null) {
      letter.put("reason", keys.requirement());
    }
    return letter;
  }

  /** Whether the failure says nothing about the message. */
  private static boolean isBlameless(Throwable failure) {
    return SqlState.isTransient(failure)
        || Causes.any(failure, cause -> cause instanceof CallException call && call.isOutage())
        // The handler's route is stopped or being reloaded.
        || Causes.any(failure, DirectConsumerNotAvailableException.class::isInstance);
  }

  /** Returns where and why a message failed, as text that PostgreSQL can store. */
  public static String reason(Exchange exchange, Exception failure) {
    String step = exchange.getProperty(HandlerGuard.FAILED_STEP, String.class);
    String reason = (step == null ? "" : step + ": ") + Causes.describe(failure);
    // Half a surrogate pair becomes a question mark.
    return new String(reason.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        .replace('\0', ' ');
  }

  @SuppressWarnings("unchecked")
  private static Map<String, String> attributes(Message message) {
    return message.getHeader(GooglePubsubConstants.ATTRIBUTES, Map.class);
  }

  /**
   * @param letter what the statements return: null if the message has taken effect in the meantime
   */
  public void log(@Body Map<String, Object> letter) {
    if (letter == null || letter.get("failures").equals(0)) {
      return;
    }
    if ((boolean) letter.get("dead")) {
      log.error(
          "Message {} with key '{}' is now a dead letter: {}",
          letter.get("message_id"),
          letter.get("key"),
          letter.get("reason"));
    } else {
      boolean blameless = letter.get("attempt").equals(0);
      String line =
          "%s to apply the message with key %s failed: %s"
              .formatted(
                  blameless
                      ? "An attempt that does not count"
                      : "Attempt %d of %d".formatted(letter.get("attempt"), maxAttempts),
                  letter.get("key"),
                  letter.get("reason"));
      // An outage is one failure, however many messages it affects.
      retries.warn(line, blameless ? (String) letter.get("reason") : line);
    }
  }

  /** Turns a row of {@code take.sql} back into the message that the subscription delivered. */
  PubsubMessage restore(Map<?, ?> letter) {
    try {
      PubsubMessage.Builder original =
          PubsubMessage.newBuilder()
              .setMessageId((String) letter.get("message_id"))
              .setData(ByteString.copyFrom((byte[]) letter.get("payload")))
              .putAllAttributes(json.readValue((String) letter.get("attributes"), STRINGS))
              .setPublishTime(
                  Timestamps.fromMillis(
                      ((java.sql.Timestamp) letter.get("published_at")).getTime()));
      if (letter.get("idempotency_key") != null) {
        // An operator may have assigned the key.
        original.putAttributes(keys.attribute(), (String) letter.get("idempotency_key"));
      }
      return original.build();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The stored attributes are not valid JSON", e);
    }
  }
}
