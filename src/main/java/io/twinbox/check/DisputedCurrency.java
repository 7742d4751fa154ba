package io.twinbox.check;

import io.twinbox.expression.Expr;
import io.twinbox.expression.MinorUnits;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.Steps;
import java.util.Locale;
import org.apache.camel.model.ProcessorDefinition;

/**
 * `minorUnits` has a currency in whose decimals providers differ.
 *
 * <pre>{@code
 * refused call: setBody: {simple: "${map(amount, ${minorUnits(${header.total}, ISK)})}"}
 * accepted call: setBody: {simple: "${map(amount, ${minorUnits(${header.total}, 2)})}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class DisputedCurrency implements Rule {

  @Override
  public void call(ConsumerFolder consumer, Report report) {
    for (ProcessorDefinition<?> step : Steps.of(consumer.callDefinitions())) {
      if (Steps.expressions(step).stream()
          .flatMap(value -> Expr.of(Steps.resolve(Steps.text(value), consumer.camel())).all())
          .anyMatch(it ->
              it.is("minorUnits")
                  && it.parts().size() == 2
                  && MinorUnits.DISPUTED.contains(
                      it.parts().getLast().unquoted().toUpperCase(Locale.ROOT)))) {
        report
            .at(step)
            .add(
                "providers differ in the decimals of this currency, so the amount could be off by a factor of 100",
                "Give `minorUnits` your provider's decimals in place of the currency (docs/write-a-request.md#amounts).");
      }
    }
  }
}
