package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.handler.ConsumerFolder;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * Runs a handler that reads a table without a lock at the isolation level SERIALIZABLE. Otherwise,
 * two messages could read the same balance, and one would overwrite the other's change.
 */
@Component
@ConditionalOnRouteSet("consume")
class HandlerIsolation {
  private static final String SETTING = "spring.datasource.hikari.transaction-isolation";

  private final Environment settings;
  private volatile boolean isSerializable;

  HandlerIsolation(Environment settings) {
    this.settings = settings;
  }

  @EventListener
  void loaded(ConsumerFolder folder) {
    isSerializable = !TopicSettings.isSet(settings, SETTING) && folder.readsWithoutLock();
    if (isSerializable) {
      LoggerFactory.getLogger("io.twinbox.consume")
          .info(
              "The handler of {} reads a table without a lock, so it runs at the isolation level SERIALIZABLE (docs/handlers.md#concurrent-messages).",
              settings.getProperty("twinbox.consumer"));
    }
  }

  /**
   * Runs work that applies or stores messages. Storing must be serializable too. Otherwise, a
   * handler would miss a message that is stored behind its own after its snapshot, and not wake it.
   */
  void run(Runnable work) {
    if (isSerializable) {
      GuardedTransactionManager.serializably(work);
    } else {
      work.run();
    }
  }
}
