package io.twinbox.call.request;

import com.google.protobuf.ByteString;
import io.twinbox.config.ConditionalOnRouteSet;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.StreamCache;
import org.apache.camel.support.DefaultExchange;
import org.apache.camel.support.ExchangeHelper;
import org.springframework.stereotype.Component;

/** Runs the consumer's {@code call.camel.yaml}. */
@Component
@ConditionalOnRouteSet("consume")
public class RequestRunner {

  public static final String ENTRY = "direct:call";

  private final ProducerTemplate routes;

  public RequestRunner(ProducerTemplate routes) {
    this.routes = routes;
  }

  /**
   * Runs call.camel.yaml and returns the response, or null if there is none.
   *
   * @param fill sets the body and headers with which the route starts
   */
  public String run(Consumer<Message> fill, RequestSequence call) {
    Exchange exchange = new DefaultExchange(routes.getCamelContext());
    fill.accept(exchange.getMessage());
    call.begin(exchange);
    routes.send(ENTRY, exchange);
    call.end(exchange);
    return call.hasResponse() ? text(exchange.getMessage()) : null;
  }

  /** Returns the route's final body as text. Replaces NUL, which PostgreSQL cannot store. */
  private static String text(Message answer) {
    Object body = answer.getBody();
    String text =
        body instanceof Map || body instanceof Collection
            ? BodyEncoder.toJson(body)
            : body instanceof byte[] || body instanceof StreamCache
                ? ResponseText.decode(
                    ByteString.copyFrom(answer.getBody(byte[].class)),
                    ExchangeHelper.getCharset(answer.getExchange()))
                : answer.getBody(String.class);
    return text == null ? "" : text.replace('\0', ' ');
  }
}
