package io.twinbox.check;

import io.twinbox.config.Secrets;
import io.twinbox.errors.Finding;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.sql.tree.Concurrency.Mode;

/**
 * A handler relies both on a function's lock and on a value that it has read without one.
 *
 * <pre>{@code
 * refused handler: to: "sql:DO 'BEGIN LOCK entry; END'; UPDATE entry SET id = (SELECT max(id) FROM entry)"
 * accepted handler: to: "sql:DO 'BEGIN LOCK entry; END'; UPDATE entry SET id = id + 1"
 * }</pre>
 */
final class UnsafeIsolation implements Rule {

  @Override
  public void consumer(ConsumerFolder consumer, Report report) {
    consumer
        .sql()
        .filter(_ -> consumer.mistakes.isEmpty())
        .map(sql -> consumer.runMode(sql, Secrets.of(consumer.camel()).asEnvironment()))
        .filter(it -> it.mode() == Mode.REFUSED)
        .ifPresent(it ->
            report.add(
                Finding.at(
                    consumer.handlerDefinitions().getFirst().getInput(),
                    "the handler " + it.summary(),
                    it.advice())));
  }
}
