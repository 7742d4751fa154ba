package io.twinbox.check;

import io.twinbox.route.ConsumerFolder;

/**
 * Camel cannot load a step, or the step would leave the transaction, hide a failure or garble a
 * secret.
 *
 * <pre>{@code
 * refused handler: wireTap: {uri: "log:audit"}
 * accepted handler: to: "log:audit"
 * }</pre>
 */
final class UnsupportedStep implements Rule {

  @Override
  public void consumer(ConsumerFolder consumer, Report report) {
    report.addAll(consumer.mistakes);
    consumer.warnings.forEach(report::warn);
  }
}
