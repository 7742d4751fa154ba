package io.twinbox.call.request;

import com.google.common.collect.Maps;
import io.twinbox.config.Secrets;
import io.twinbox.config.SettingNames;
import io.twinbox.config.StandIn;
import io.twinbox.errors.StartupException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.component.http.HttpClientConfigurer;
import org.apache.camel.component.http.HttpComponent;
import org.apache.camel.spi.annotations.Component;
import org.apache.camel.support.jsse.SSLContextParameters;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.classic.ExecChain.Scope;
import org.apache.hc.client5.http.impl.ChainElement;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.core5.http.HttpHost;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/**
 * Extends Camel's HTTP component to record each request, share OAuth2 tokens, and support the
 * options allowAnyKey, finalStatusCodes, sslBundle and oauth2Audience.
 */
@Component("http,https")
final class WatchedClient extends HttpComponent {

  private static final String CACHES = "oauth2CacheTokens";
  private static final String LOOPBACK = "(?i)localhost|127(\\.\\d{1,3}){3}|\\[?::1]?";

  /** One token cache for each set of OAuth2 options, shared by all steps with those options. */
  private final Map<Map<String, Object>, SharedToken> tokens = new ConcurrentHashMap<>();

  /** The URL of the fake that replaces remote hosts under {@code twinbox run}, otherwise null. */
  private final String standIn;

  private final List<String> allowedHosts;
  private final DataSize maxResponse;

  WatchedClient(Environment settings) {
    standIn = settings.getProperty(StandIn.URL_FOR_SERVE, settings.getProperty(StandIn.URL));
    allowedHosts = List.of(settings.getProperty(StandIn.ALLOWED_HOSTS, "").split(","));
    maxResponse =
        Binder.get(settings)
            .bind("twinbox.consume.max-response-size", DataSize.class)
            .orElse(DataSize.ofMegabytes(10));
  }

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    if (standIn != null) {
      // Ignore a route's custom HTTP client, which would bypass the local run's stand-in service.
      parameters.keySet().removeIf(name -> name.matches("(?i)http-?Client|client-?Builder"));
    }
    // Remove Twinbox's own options, because Camel would send an unknown option as a query
    // parameter.
    if (parameters.remove(RequestOptions.FINAL) != null) {
      var _ = RequestOptions.finalStatuses(uri);
    }
    parameters.remove(IdempotencyKeys.ALLOW_ANY);
    String bundle = getAndRemoveParameter(parameters, "sslBundle", String.class);
    // The check and test commands have no SSL bundles, and need none, as they connect to nothing.
    SslBundles bundles = getCamelContext().getRegistry().findSingleByType(SslBundles.class);
    if (bundle != null && bundles != null && bundles.getBundleNames().contains(bundle)) {
      getCamelContext()
          .getRegistry()
          .bind("sslBundle-" + bundle, asParameters(bundles.getBundle(bundle).createSslContext()));
      parameters.put("sslContextParameters", "#sslBundle-" + bundle);
    } else if (bundle != null && bundles != null && uri.startsWith("https")) {
      throw new StartupException(
          "The SSL bundle %s is not defined".formatted(bundle),
          "Set the variables that begin with %s_ (docs/write-a-request.md#give-each-consumer-its-own-secrets)."
              .formatted(SettingNames.variable("spring.ssl.bundle.pem." + bundle)));
    }
    // RequestMessage empties the body of a DELETE, unless a step has set it.
    parameters.put("deleteWithBody", true);
    // Status 207 says that each item has a result of its own, which may be a rejection.
    parameters.putIfAbsent("okStatusCodeRange", "200-206,208-299");
    return super.createEndpoint(uri, remaining, parameters);
  }

  private static SSLContextParameters asParameters(SSLContext context) {
    return new SSLContextParameters() {
      @Override
      public SSLContext createSSLContext(CamelContext camel) {
        return context;
      }
    };
  }

  /**
   * Replaces password placeholders with the real passwords, in a copy of the options that only the
   * HTTP client gets. The endpoint's URI, which Camel logs, keeps the placeholders.
   */
  @Override
  protected HttpClientConfigurer createHttpClientConfigurer(
      Map<String, Object> parameters, boolean secure) throws Exception {
    Map<String, Object> options = new HashMap<>(Maps.transformValues(parameters, this::password));
    if (!options.containsKey("clientBuilder")) {
      // Disable Camel's token cache in favour of SharedToken, unless the route has a custom client.
      options.replace(CACHES, false);
    }
    // Encode the fields of the OAuth2 token request, because Camel concatenates them unencoded.
    options.computeIfPresent("oauth2Scope", (name, scope) -> scope.toString().replace(' ', '+'));
    if (getParameter(options, "oauth2BodyAuthentication", Boolean.class, false)) {
      for (String field : List.of("oauth2ClientId", "oauth2ClientSecret")) {
        options.computeIfPresent(field, (name, value) -> formValue(value.toString()));
      }
    }
    HttpClientConfigurer configurer = super.createHttpClientConfigurer(options, secure);
    parameters.keySet().retainAll(options.keySet());
    return configurer;
  }

  /** URL-encodes a secret, unless the user has already done so. */
  private static String formValue(String value) {
    return Secrets.ENCODED.matcher(value).matches()
        ? value
        : URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private Object password(Object option) {
    return option instanceof String text && text.startsWith(Secrets.STAND_IN)
        ? getCamelContext()
            .getPropertiesComponent()
            .parseUri(text.substring(Secrets.STAND_IN.length()))
        : option;
  }

  /** Adds interceptors here, because an HttpClientConfigurer would miss OAuth token requests. */
  @Override
  protected HttpClientBuilder createHttpClientBuilder(
      String uri, Map<String, Object> parameters, Map<String, Object> options) {
    SharedToken token =
        getParameter(parameters, CACHES, Boolean.class, false) ? token(parameters) : null;
    String audience = getAndRemoveParameter(parameters, "oauth2Audience", String.class);
    // Without a selector, the client would take the proxy of Java's system properties.
    ProxySelector proxies =
        getParameter(parameters, "useSystemProperties", Boolean.class, false)
            ? ProxySelector.getDefault()
            : ProxySelector.of(null);
    return super.createHttpClientBuilder(uri, parameters, options)
        .setProxySelector(proxies)
        .addExecInterceptorFirst(
            ObservedRequest.NAME,
            (request, scope, chain) ->
                ObservedRequest.CURRENT
                    .get()
                    .execute(request, scope, chain, token, audience, maxResponse))
        .addExecInterceptorBefore(
            ChainElement.PROTOCOL.name(),
            "stand-in",
            (request, scope, chain) -> chain.proceed(request, divert(scope)))
        .addExecInterceptorBefore(
            ChainElement.CONNECT.name(), "connecting", ObservedRequest.connecting(true))
        .addExecInterceptorAfter(
            ChainElement.CONNECT.name(), "connected", ObservedRequest.connecting(false));
  }

  /**
   * In a local run, diverts requests for remote hosts to the stand-in. Hosts are compared by name,
   * because even a DNS lookup would leave this machine.
   */
  private Scope divert(Scope scope) {
    String host = scope.route.getTargetHost().getHostName();
    if (standIn == null
        || allowedHosts.contains(host)
        || (host.matches(LOOPBACK)
            && scope.route.getHopTarget(0).getHostName().matches(LOOPBACK))) {
      return scope;
    }
    HttpRoute route = new HttpRoute(HttpHost.create(URI.create(standIn)));
    return new Scope(
        scope.exchangeId, route, scope.originalRequest, scope.execRuntime, scope.clientContext);
  }

  private SharedToken token(Map<String, Object> parameters) {
    return tokens.computeIfAbsent(
        Map.copyOf(Maps.filterKeys(parameters, name -> name.startsWith("oauth2"))),
        options ->
            new SharedToken(
                InstantSource.system(),
                getParameter(options, "oauth2CachedTokensDefaultExpirySeconds", Long.class, 3600L),
                getParameter(
                    options, "oauth2CachedTokensExpirationMarginSeconds", Long.class, 5L)));
  }
}
