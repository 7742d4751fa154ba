package io.twinbox.check;

import io.twinbox.route.ConsumerFolder;

/**
 * A write can change no row or swallow its error, and the message would still count as applied.
 * Only a write in `WITH` can be waived.
 *
 * <pre>{@code
 * refused handler: to: "sql:WITH a AS (UPDATE entry SET id = 1 WHERE id = 2) SELECT 1"
 * accepted handler: to: "sql:UPDATE entry SET id = 1 WHERE id = 2"
 * }</pre>
 */
final class UncheckedWrite implements Rule.Waivable {

  @Override
  public void consumer(ConsumerFolder consumer, Report report) {
    consumer.sql().ifPresent(sql -> report.addAll(sql.mistakes(consumer.checksStatements())));
  }
}
