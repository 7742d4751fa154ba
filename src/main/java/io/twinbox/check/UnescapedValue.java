package io.twinbox.check;

import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.Steps;

/**
 * A call inserts a value in such a way that Twinbox cannot tell how to escape it, or loses what it
 * has collected.
 *
 * <pre>{@code
 * both call: setVariable: {name: form, simple: "name=${header.name}"}
 * refused call: setBody: {simple: "${uppercase(${variable.form})}"}
 * accepted call: setBody: {simple: "${variable.form}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class UnescapedValue implements Rule {

  @Override
  public void call(ConsumerFolder consumer, Report report) {
    report.addAll(new TemplateCheck(consumer.camel(), Steps.of(consumer.callDefinitions())).find());
  }
}
