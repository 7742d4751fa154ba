package io.twinbox.consume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.RestoreCheck;
import io.twinbox.errors.Causes;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.errors.SqlState;
import io.twinbox.operate.Advice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.camel.Body;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.component.direct.DirectConsumerNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Stores a message that has failed or has to wait. */
@Component
@ConditionalOnRouteSet("consume")
public class DeadLetters implements Processor {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");
  private static final long MAX_PAUSE_MILLIS = 2_000;

  private final ObjectMapper json = new ObjectMapper();
  private final MessageKey keys;
  private final Inbox inbox;
  private final int maxAttempts;
  private final LogAndRetry retries;
  private final LockWaits lockWaits;
  private final RestoreCheck restoreCheck;
  private final Doubts doubts;
  private final ProducerTemplate routes;
  private final Optional<Traces> traces;
  private final TransactionTemplate transaction;
  private final String consumerOption;

  DeadLetters(
      MessageKey keys,
      Inbox inbox,
      ConsumeProperties properties,
      LogAndRetry retries,
      LockWaits lockWaits,
      RestoreCheck restoreCheck,
      Doubts doubts,
      ProducerTemplate routes,
      Optional<Traces> traces,
      PlatformTransactionManager transactions,
      @Value("${twinbox.consumer}") String consumer) {
    this.consumerOption = Advice.quote("--consumer=" + consumer);
    this.keys = keys;
    this.inbox = inbox;
    this.maxAttempts = properties.maxAttempts();
    this.retries = retries;
    this.lockWaits = lockWaits;
    this.restoreCheck = restoreCheck;
    this.doubts = doubts;
    this.routes = routes;
    this.traces = traces;
    this.transaction = new TransactionTemplate(transactions);
  }

  @Override
  public void process(Exchange exchange) throws Exception {
    Exception failure = exchange.getProperty(Exchange.EXCEPTION_CAUGHT, Exception.class);
    // In a batch's transaction the message may have failed because of another one.
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw failure;
    }
    store(Delivery.of(exchange), step(exchange), failure);
  }

  void store(Delivery delivery, String step, Throwable failure) throws Exception {
    // A handler's bean may have interrupted the thread.
    Thread.interrupted();
    store(List.of(describe(delivery, step, failure)), List.of(delivery));
    delivery.postpone();
  }

  /** Stores messages of one ordering key behind an earlier one. */
  void storeHeldBack(List<Delivery> messages) throws Exception {
    List<Map<String, Object>> letters = new ArrayList<>();
    for (Delivery delivery : messages) {
      traces.ifPresent(spans -> spans.heldBack(delivery));
      letters.add(describe(delivery, null, delivery.notInTurn()));
    }
    store(letters, messages);
  }

  /**
   * Tries until the database is available, and not held. Gives up only if the source closes:
   * another pod could go on with the ordering key at once, while this one still has later messages.
   */
  private void store(List<Map<String, Object>> letters, List<Delivery> messages)
      throws InterruptedException {
    for (long pause = 100; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      try {
        transaction.execute(status -> send(letters, messages)).forEach(restoreCheck::stored);
        return;
      } catch (RuntimeException | Error e) {
        if (!messages.get(0).source.isOpen() || messages.get(0).source.isOutdated()) {
          throw e;
        }
        retries.handleException(e);
      }
      Thread.sleep(pause);
    }
  }

  /** Returns the keys of the messages that were not stored before. */
  private List<String> send(List<Map<String, Object>> letters, List<Delivery> messages) {
    doubts.requireNoHold(messages.get(0));
    messages.forEach(delivery -> delivery.call.releaseRows.run());
    messages.forEach(inbox::dropUnorderedCopy);
    List<String> added = new ArrayList<>();
    for (Map<String, Object> letter : letters) {
      Object row = routes.requestBody("direct:dead-letter", letter);
      if (row != null && letter.get("id") == null && letter.get("key") instanceof String key) {
        added.add(key);
      }
    }
    if (!messages.get(0).isStored() && !inbox.keepsAll(messages)) {
      throw new IllegalStateException(
          "The route dead-letter did not store a message. See docs/edit-built-in-routes.md");
    }
    doubts.afterStoring(messages, added);
    return added;
  }

  /**
   * Returns the parameters of the route dead-letter: the message as it was received, and why it has
   * not taken effect.
   */
  private Map<String, Object> describe(Delivery delivery, String step, Throwable failure)
      throws JsonProcessingException {
    RetryException cause = classify(delivery, failure);
    Retry retry = cause.retry();
    Map<String, Object> letter = new HashMap<>();
    letter.put("id", delivery.isStored() ? delivery.row.id() : null);
    letter.put("keyAssigned", delivery.isStored() && delivery.row.keyAssigned());
    letter.put("key", delivery.key);
    letter.put("callBegan", delivery.call.began);
    letter.put("notCarriedOut", delivery.call.notCarriedOut);
    letter.put("partlyDone", delivery.call.partlyDone);
    letter.put("hostIsDown", delivery.call.hostIsDown);
    letter.put("response", delivery.call.notCarriedOut ? null : delivery.call.response);
    letter.put("refusal", delivery.call.refusal);
    letter.put("reason", reason(step, cause));
    letter.put("attempts", retry == Retry.COUNTED || retry == Retry.NEVER ? 1 : 0);
    letter.put("dead", retry == Retry.NEVER);
    letter.put("waitsForLock", waitsForLock(failure));
    letter.put("maxFailures", retry.maxFailures);
    letter.put("minPause", cause.minPause().toMillis());
    if (!delivery.isStored()) {
      PubsubMessage message = delivery.message;
      letter.put("messageId", message.getMessageId());
      letter.put("payload", message.getData().toByteArray());
      letter.put("attributes", json.writeValueAsString(message.getAttributesMap()));
      letter.put("publishedAt", Timestamps.toString(message.getPublishTime()));
      letter.put("orderingKey", delivery.waitsFor());
    }
    return letter;
  }

  private RetryException classify(Delivery delivery, Throwable failure) {
    if (delivery.key == null) {
      return new RetryException(Retry.NEVER, keys.requirement());
    }
    if (Throwables.getRootCause(failure) instanceof RetryException decided) {
      return decided;
    }
    boolean blameless =
        SqlState.isTransient(failure)
            // The handler's route is stopped or being reloaded.
            || Causes.any(failure, DirectConsumerNotAvailableException.class::isInstance);
    if (waitsForLock(failure)) {
      return new RetryException(Retry.SOON, "Waiting for a lock that another transaction holds");
    }
    if (blameless && SqlState.isSerializationFailure(failure)) {
      // Another transaction has won. A backoff would leave a busy row's messages waiting for
      // minutes.
      return new RetryException(Retry.AT_ONCE, Causes.describe(failure));
    }
    return new RetryException(blameless ? Retry.BACKOFF : Retry.COUNTED, Causes.describe(failure));
  }

  private boolean waitsForLock(Throwable failure) {
    return SqlState.isTransient(failure)
        && (lockWaits.cancelled(failure) || SqlState.isLockTimeout(failure));
  }

  /** Returns where and why a message failed, as text that PostgreSQL can store. */
  public static String reason(Exchange exchange, Exception failure) {
    return reason(step(exchange), failure);
  }

  private static String step(Exchange exchange) {
    return exchange.getProperty(Causes.FAILED_STEP, String.class);
  }

  private static String reason(String step, Exception failure) {
    String reason = (step == null ? "" : step + ": ") + Causes.describe(failure);
    // Half a surrogate pair becomes a question mark.
    return new String(reason.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        .replace('\0', ' ');
  }

  /**
   * @param letter what the statements return: null if the message has taken effect in the meantime
   */
  public void log(@Body Map<String, Object> letter) {
    if (letter == null || letter.get("failures").equals(0)) {
      return;
    }
    if ((boolean) letter.get("dead")) {
      // An event key may be personal data, so it is not logged.
      String command =
          letter.get("key") instanceof String key
              ? "search %s %s".formatted(consumerOption, Advice.quote("--for=" + key))
              : "inbox-dead " + consumerOption;
      log.error(
          "Message {} with key '{}' is now a dead letter: {} (to see its event key, run: twinbox {})",
          letter.get("message_id"),
          letter.get("key"),
          letter.get("reason"),
          command);
    } else {
      boolean blameless = letter.get("attempt").equals(0);
      String line =
          blameless
              ? "The message with key %s has to wait, which uses up no attempt: %s"
                  .formatted(letter.get("key"), letter.get("reason"))
              : "Attempt %d of %d to apply the message with key %s failed: %s"
                  .formatted(
                      letter.get("attempt"), maxAttempts, letter.get("key"), letter.get("reason"));
      // An outage is one failure, however many messages it affects.
      retries.warn(line, blameless ? (String) letter.get("reason") : line);
    }
  }
}
