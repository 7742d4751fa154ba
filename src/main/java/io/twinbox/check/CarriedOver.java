package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.route.camel.Steps;
import java.util.List;
import org.apache.camel.Exchange;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RemoveHeaderDefinition;
import org.apache.camel.model.RemoveHeadersDefinition;
import org.apache.camel.model.ToDefinition;

/**
 * A request seems to rely on the response, path, query or method of the one before it. Plain Camel
 * carries these over, and Twinbox does not.
 *
 * <pre>{@code
 * both call: to: https://shop.example/order?httpMethod=GET
 * accepted call: setBody: {simple: "${body}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class CarriedOver implements Rule {

  @Override
  public void request(Request request, Report report) {
    Request previous = request.way().previous();
    List<ProcessorDefinition<?>> siblings = Steps.sequence(request.step());
    if (previous == null
        || !siblings.subList(0, siblings.indexOf(request.step())).contains(previous.step())
        || !(previous.step() instanceof ToDefinition first
            && request.step() instanceof ToDefinition second)) {
      return;
    }
    List<ProcessorDefinition<?>> between = request.way().preparation();
    // A GET sends no body, so one that the route has set before it is meant for the next request.
    boolean wantsResponse =
        previous.hasMethod("GET")
            ? previous.way().preparation().stream().allMatch(step -> Steps.body(step).isEmpty())
            : between.stream().anyMatch(step -> Steps.is(step, "convertBodyTo", "unmarshal"));
    if (wantsResponse
        && first.getVariableReceive() == null
        && second.getVariableSend() == null
        && request.hasMethod("POST", "PUT", "PATCH")
        && between.stream().allMatch(CarriedOver::ignoresBody)) {
      report
          .at(request)
          .add(
              "this request does not send the response of the one before it",
              "If it should, put `setBody: {simple: \"${body}\"}` before it. To send the payload, keep it in a variable, and set it again.");
    }
    for (String header : List.of(Exchange.HTTP_PATH, Exchange.HTTP_QUERY, Exchange.HTTP_METHOD)) {
      if (first.getUri().equals(second.getUri())
          && !previous.headers().getOrDefault(header, "").isEmpty()
          && !request.headers().containsKey(header)
          && between.stream().noneMatch(step -> removes(step, header))) {
        report
            .at(request)
            .add(
                "this request does not get the %s of the one before it".formatted(header),
                "If it should, set the header again. Otherwise, put `removeHeader: %s` before it."
                    .formatted(header));
      }
    }
  }

  private static boolean ignoresBody(ProcessorDefinition<?> step) {
    return Steps.is(step, "convertBodyTo", "log", "setHeader", "setHeaders", "unmarshal")
        && Steps.expressions(step).stream()
            .noneMatch(it -> Steps.tree(it).reads().contains("body"));
  }

  private static boolean removes(ProcessorDefinition<?> step, String header) {
    return step instanceof RemoveHeadersDefinition
        || (step instanceof RemoveHeaderDefinition remove
            && header.equalsIgnoreCase(remove.getName()));
  }
}
