package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.Steps;
import java.util.List;
import org.apache.camel.model.ProcessorDefinition;

/**
 * The handler skips or rejects events for which the call has already been made, so a customer could
 * be charged without a ledger entry.
 *
 * <pre>{@code
 * both handler: filter: {simple: "${header.type} == 'sale'", steps: [to: "sql:INSERT INTO entry VALUES (1)"]}
 * refused call: to: https://pay.example/charges
 * accepted call: filter: {simple: "${header.type} == 'sale'", steps: [to: "https://pay.example/charges"]}
 * }</pre>
 */
final class SkippedAfterCall implements Rule.Waivable {

  private static final String PROBLEM =
      "the handler skips or rejects some events here, but by then call.camel.yaml has already made the call for them";
  private static final String REMEDY =
      "Begin the call with the same condition, around all its requests. If a request is meant for those events too, put it into `filter: {constant: true, steps: [...]}`.";

  @Override
  public void call(ConsumerFolder consumer, Report report) {
    List<ProcessorDefinition<?>> handler = Steps.of(consumer.handlerDefinitions());
    for (Request request : consumer.requests().stream().filter(Request::needsBooking).toList()) {
      HandlerWalk walk = new HandlerWalk(consumer, request);
      if (!walk.writes("direct:handle")) {
        handler.stream()
            .filter(step ->
                !Steps.isWaived(step) && !Steps.conditions(step).stream().allMatch(walk::isInCall))
            .limit(1)
            .forEach(step -> report.at(step).add(PROBLEM, REMEDY));
      }
    }
  }
}
