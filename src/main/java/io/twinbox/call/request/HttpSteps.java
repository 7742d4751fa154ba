package io.twinbox.call.request;

import io.twinbox.route.camel.Steps;
import io.twinbox.route.camel.WatchedStep;
import io.twinbox.route.camel.WatchedStep.Watcher;
import java.util.List;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.component.http.HttpComponent;
import org.apache.camel.http.base.HttpHeaderFilterStrategy;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.SetHeadersDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.spi.InterceptStrategy;
import org.apache.camel.support.EndpointHelper;
import org.springframework.core.env.Environment;

/** Sets up Camel's HTTP client so that Twinbox sees every request, and controls all retries. */
public final class HttpSteps {

  private static final Watcher LOG = Credential.passedOn(exchange -> Watcher.NOTHING);

  private HttpSteps() {}

  public static void addTo(CamelContext camel, Environment settings) {
    camel.getRegistry().bind("http-component", http(settings));
    camel.getRegistry().bind("https-component", http(settings));
    camel.getCamelContextExtension().addInterceptStrategy(callRequests());
    camel.getCamelContextExtension().setHeadersMapFactory(new GuardedHeaders());
    camel.getManagementStrategy().setManagementObjectStrategy(new HiddenUrls());
  }

  public static void prepare(CamelContext camel, List<RouteDefinition> routes) {
    new RequestValues(camel, Steps.of(routes)).escape();
  }

  /** Creates the HTTP component. Camel's defaults would wait for minutes and retry silently. */
  private static HttpComponent http(Environment settings) {
    HttpComponent http = new WatchedClient(settings);
    http.setConnectTimeout(5_000);
    http.setResponseTimeout(20_000);
    http.setSoTimeout(20_000);
    http.setAutomaticRetriesDisabled(true);
    http.setRedirectHandlingDisabled(true);
    http.setCookieManagementDisabled(true);
    // Leave the pool unbounded, as concurrent calls are limited elsewhere. A request that holds a
    // connection needs a second one for its OAuth2 token, and would wait forever in a full pool.
    http.setConnectionsPerRoute(Integer.MAX_VALUE);
    http.setMaxTotalConnections(Integer.MAX_VALUE);
    // Camel would also drop headers that the route has set, such as Date and Cache-Control.
    HttpHeaderFilterStrategy headers = new HttpHeaderFilterStrategy();
    headers.getOutFilter().retainAll(Set.of("content-length", "content-type", "transfer-encoding"));
    http.setHeaderFilterStrategy(headers);
    return http;
  }

  private static InterceptStrategy callRequests() {
    return (camel, step, target, next) -> {
      Watcher watcher = watcher(camel, step);
      return watcher == null ? target : new WatchedStep(target, onlyInCalls(watcher));
    };
  }

  private static Watcher onlyInCalls(Watcher watcher) {
    return exchange ->
        RequestSequence.of(exchange) == null ? Watcher.NOTHING : watcher.before(exchange);
  }

  private static Watcher watcher(CamelContext camel, NamedNode step) {
    return switch (step.getShortName()) {
      case "to" -> request(camel, step, ((ToDefinition) step).getVariableSend());
      case "log" -> LOG;
      case "enrich" -> enrich(camel, (EnrichDefinition) step);
      case "setHeader" -> headers(List.of((SetHeaderDefinition) step));
      case "setHeaders" -> headers(((SetHeadersDefinition) step).getHeaders());
      case "setBody", "transform" ->
          exchange -> () -> RequestSequence.of(exchange).setBody(exchange);
      case "script", "bean" ->
          exchange -> {
            Runnable markBody = OwnBody.markIfReplaced(exchange);
            return () -> {
              markBody.run();
              RequestSequence.of(exchange).keepBody(exchange);
            };
          };
      case "marshal", "process", "transformDataType" -> OwnBody::markIfReplaced;
      case "unmarshal", "convertBodyTo" ->
          exchange -> {
            Object original = exchange.getMessage().getBody();
            Runnable markBody =
                OwnBody.isIn(exchange) ? OwnBody.markIfReplaced(exchange) : Watcher.NOTHING;
            return () -> {
              markBody.run();
              WithheldValues.of(exchange).parsed(exchange, original);
            };
          };
      default -> null;
    };
  }

  private static Watcher request(CamelContext camel, NamedNode step, String sentVariable) {
    String endpoint = Steps.uri(step);
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, endpoint);
    if (!uri.startsWith("http")) {
      return uri.startsWith("log:")
          ? LOG
          : uri.matches("(?s)(direct|sql)\\b.*|dataformat:.*:unmarshal.*")
              ? null
              : OwnBody::markIfReplaced;
    }
    RequestOptions options = RequestOptions.of(camel, endpoint);
    return Credential.passedOn(exchange ->
        RequestSequence.of(exchange).request(step, exchange, options, sentVariable)::end);
  }

  /**
   * Watches the request of an {@code enrich} step. If the step has an aggregation strategy, the
   * next request may send the resulting body, because it is no longer just a leftover response.
   */
  private static Watcher enrich(CamelContext camel, EnrichDefinition step) {
    Watcher request = request(camel, step, step.getVariableSend());
    if (request == null || step.getAggregationStrategy() == null) {
      return request;
    }
    return exchange -> {
      Runnable end = request.before(exchange);
      return () -> {
        end.run();
        WithheldValues.of(exchange).keepBody(exchange);
      };
    };
  }

  private static Watcher headers(List<SetHeaderDefinition> headers) {
    List<String> names = headers.stream().map(SetHeaderDefinition::getName).toList();
    return exchange -> () -> WithheldValues.of(exchange).keepHeaders(exchange, names);
  }
}
