package io.twinbox.handler.request;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.twinbox.errors.Causes;
import io.twinbox.errors.RetryException;
import io.twinbox.handler.request.WithheldValues.Sent;
import io.twinbox.handler.request.WithheldValues.Withheld;
import io.twinbox.handler.template.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePropertyKey;
import org.apache.camel.Message;
import org.apache.camel.StreamCache;
import org.apache.camel.component.direct.DirectConsumerNotAvailableException;
import org.apache.camel.component.http.HttpMethods;
import org.apache.camel.util.CaseInsensitiveMap;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.net.Host;
import org.springframework.jdbc.core.ConnectionCallback;

/** One run of {@code call.camel.yaml}. Tracks whether its HTTP requests may have taken effect. */
public final class RequestSequence {

  /** Decides when the call's requests may be sent. */
  public interface Throttle {
    /** Waits until the configured rate allows a request. */
    default void awaitSlot() {}

    /** Runs just before a request is sent, and throws if the call has to be postponed. */
    default void admit(String host, boolean mayPostpone) {}
  }

  private static final String PROPERTY = "call";

  private static final String SAME_KEY =
      "This request has the same URL and key as an earlier one, which was carried out. The service"
          + " would skip it, so it was not sent. Give each request its own Idempotency-Key, in a"
          + " `split` as ${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}";

  private static final String OWN_CLIENT =
      "With repeat-call=0s or outputHeader, a request cannot have its own httpClient or clientBuilder, because that"
          + " client might repeat it, and would not get the header";

  private final String key;
  private final boolean maybeBusy;
  private final boolean atMostOnce;

  /** The requests that may have been carried out. */
  private final Set<List<String>> identities = new HashSet<>();

  private final Lookups.Database database;
  private final Lookups lookups;
  private Object payload;
  private boolean effective;
  private boolean hasSucceeded;
  private boolean isSuccessRecorded;
  private boolean hasRequested;
  private boolean hasSent;
  private boolean hasSetBody;

  /** A failure that ends the call, even if the route catches it. */
  private Exception fatal;

  private boolean outage;
  private RuntimeException failedLookup;

  /** The last response whose status its step calls final. */
  private Exception finalRefusal;

  /** The host of the last request, if it came from a header. Otherwise, the step names it. */
  private String chosenHost;

  private Throttle throttle = new Throttle() {};

  /**
   * @param maybeBusy whether the service may still be processing an earlier request with this key
   * @param atMostOnce whether the service would carry out a repeated request again
   */
  public RequestSequence(
      String key, boolean maybeBusy, boolean atMostOnce, Lookups.Database database) {
    this.atMostOnce = atMostOnce;
    this.database = database;
    this.lookups = new Lookups(database);
    this.key = key;
    this.maybeBusy = maybeBusy;
  }

  /** Returns the call that the exchange is part of, or null. */
  public static RequestSequence of(Exchange exchange) {
    return exchange.getProperty(PROPERTY, RequestSequence.class);
  }

  void begin(Exchange exchange) {
    payload = exchange.getMessage().getBody();
    // Otherwise a string body would be sent in Latin-1.
    exchange.setProperty(ExchangePropertyKey.CHARSET_NAME, StandardCharsets.UTF_8.name());
    exchange.setProperty(PROPERTY, this);
    exchange.setProperty(LookupStep.TABLES, (LookupStep.Tables) this::read);
    Texts.turnOn(exchange);
    WithheldValues.begin(exchange, key);
  }

  private String read(String statement, String values, ConnectionCallback<String> query)
      throws Exception {
    if (fatal != null) {
      throw fatal;
    }
    try {
      return lookups.read(statement, values, query);
    } catch (RuntimeException e) {
      throw lookupFailed(e);
    }
  }

  /** Reads rows that are not kept. */
  String readAfresh(ConnectionCallback<String> query) {
    return database.query(query);
  }

  /** Without its rows, this attempt would make different requests from the next one. */
  private RuntimeException lookupFailed(RuntimeException failure) {
    fatal = failure;
    failedLookup = failure;
    return failure;
  }

  /** Fails the call, even if the route catches the failure. */
  RuntimeException abort(RuntimeException failure) {
    if (fatal == null) {
      fatal = failure;
    }
    return failure;
  }

  /** Returns why a statement has failed or a request was postponed, or null. */
  public RuntimeException failedLookup() {
    return failedLookup;
  }

  /** Makes the message a request, which the caller then sends. */
  Request request(Exchange exchange, RequestOptions options) throws Exception {
    if (fatal == null
        && options.ownClient()
        && (atMostOnce
            || exchange.getMessage().getHeaders().values().stream()
                .anyMatch(Credential.class::isInstance))) {
      fatal = new IllegalStateException(OWN_CLIENT);
    }
    if (fatal != null) {
      // For example, a second provider must not charge while the first one may have.
      throw fatal;
    }
    if (hasSucceeded && !isSuccessRecorded) {
      database.partlyDone();
      isSuccessRecorded = true;
    }
    String missing = Texts.of(exchange).missingField();
    if (missing != null) {
      throw abort(
          new IllegalArgumentException(
              "The request was not sent, because the field %1$s is missing. Correct its name, or write ${optional(%1$s)} if it may be missing"
                  .formatted(missing)));
    }
    throttle.awaitSlot();
    hasRequested = true;
    return new Request(exchange, options);
  }

  /** Notes that a step has set the body. */
  void setBody(Exchange exchange) {
    hasSetBody = true;
    WithheldValues.of(exchange).keepBody(exchange);
  }

  public void throttleWith(Throttle limits) {
    throttle = limits;
  }

  public String key() {
    return key;
  }

  public boolean hasRequested() {
    return hasRequested;
  }

  /** Whether the service may have got a request other than a GET or a HEAD. */
  public boolean hasSent() {
    return hasSent;
  }

  /** Lets the next attempt read again the rows that no request depends on. */
  public void releaseRows() {
    lookups.release();
  }

  /** Whether the service has carried out a request that may change something. */
  public boolean hasSucceeded() {
    return hasSucceeded;
  }

  /** If not, the body is still the event's payload. */
  boolean hasResponse() {
    return hasRequested || hasSetBody;
  }

  /** Throws the failure if there is no response. */
  void end(Exchange exchange) {
    Exception failure = fatal == null ? exchange.getException() : fatal;
    try {
      if (failure == null) {
        lookups.keep();
      } else {
        lookups.release();
      }
    } catch (RuntimeException e) {
      failure = lookupFailed(e);
    }
    if (failure != null) {
      String step = exchange.getProperty(Causes.FAILED_STEP, String.class);
      boolean namesHost = chosenHost != null && (outage || HttpFailure.status(failure) > 0);
      throw new CallException(
          outage
              // The route is being reloaded.
              || Causes.any(failure, DirectConsumerNotAvailableException.class::isInstance),
          effective,
          (step == null ? "" : step + ": ")
              + HttpFailure.describe(failure)
              + (namesHost ? " (host %s)".formatted(chosenHost) : ""),
          HttpFailure.status(failure),
          HttpFailure.retryAfter(failure),
          HttpFailure.isFinal(failure) || Causes.any(failure, cause -> cause.equals(finalRefusal)));
    }
  }

  /** One run of an HTTP step. */
  final class Request {

    private final Exchange exchange;
    private final RequestOptions options;
    private final Map<String, Object> removed;
    private final Map<String, Object> headers;
    private final Object body;
    private final Object encoded;
    private final ObservedRequest observed = new ObservedRequest(this::beforeSending);
    private List<String> identity;

    private Request(Exchange exchange, RequestOptions options) {
      this.exchange = exchange;
      this.options = options;
      Message message = exchange.getMessage();
      if (message.getHeader(Exchange.HTTP_RESPONSE_CODE) != null) {
        // An earlier response has set its own.
        exchange.setProperty(ExchangePropertyKey.CHARSET_NAME, StandardCharsets.UTF_8.name());
      }
      removed = WithheldValues.of(exchange).remove(message);
      // The route may have removed all headers. A request without a key could charge twice.
      message.getHeaders().putIfAbsent(IdempotencyKeys.HEADER, key);
      body = message.getBody();
      String type = message.getHeader(Exchange.CONTENT_TYPE, String.class);
      encoded = Credential.notReadBy(() -> BodyEncoder.encode(body, type));
      message.setBody(encoded);
      // With a query in the URI, Camel would send a GET without the body, and nobody would be
      // charged. That is right only if the route has set the query, to look something up.
      if (message.getHeader(Exchange.HTTP_QUERY) == null && !isEmpty(body)) {
        // For a string, Camel would search all its converters each time.
        message.getHeaders().putIfAbsent(Exchange.HTTP_METHOD, HttpMethods.POST);
      }
      headers = new CaseInsensitiveMap(message.getHeaders());
      ObservedRequest.CURRENT.set(observed);
    }

    private static boolean isEmpty(Object body) {
      return body == null || body instanceof StreamCache stream && stream.length() == 0;
    }

    private void beforeSending(ClassicHttpRequest request) {
      if (request.getMethod().equals("POST") || request.getMethod().equals("PATCH")) {
        identity = IdempotencyKeys.identity(request, key);
        if (identities.contains(identity)) {
          IllegalStateException sameKey = new IllegalStateException(SAME_KEY);
          fatal = sameKey;
          throw sameKey;
        }
      }
      admit(request);
      addCredentials(request);
      if (observed.isLookup()) {
        lookups.afterGet();
      } else {
        keepRows();
      }
      IdempotencyKeys.encode(request, key);
      if (atMostOnce) {
        // If the service closes a pooled connection, the next request's outcome is unknown.
        request.setHeader(HttpHeaders.CONNECTION, "close");
      }
      // Does nothing unless traces are on.
      W3CTraceContextPropagator.getInstance()
          .inject(Context.current(), request, ClassicHttpRequest::setHeader);
    }

    /** A call that is made at most once cannot begin again after one of its requests. */
    private void admit(ClassicHttpRequest request) {
      String host =
          new Host(request.getAuthority().getHostName(), request.getAuthority().getPort())
              .toString();
      chosenHost = headers.get(Exchange.HTTP_URI) == null ? null : host;
      try {
        throttle.admit(host, !(atMostOnce && effective));
      } catch (RetryException e) {
        throw lookupFailed(e);
      }
    }

    private void addCredentials(ClassicHttpRequest request) {
      try {
        Credential.fill(request, headers);
      } catch (IOException e) {
        throw lookupFailed(new UncheckedIOException(e));
      } catch (RuntimeException e) {
        throw lookupFailed(e);
      }
    }

    private void keepRows() {
      try {
        lookups.keep();
      } catch (RuntimeException e) {
        throw lookupFailed(e);
      }
    }

    /** Notes what became of the request, and prepares the message for the next steps. */
    void end() {
      ObservedRequest.CURRENT.remove();
      recordOutcome();
      prepareNextSteps();
    }

    private void recordOutcome() {
      Exception thrown = exchange.getException();
      Exception failure = thrown == null ? observed.errorResponse() : thrown;
      if (failure != null && HttpFailure.isOutage(failure, maybeBusy, options.expectsConflict())) {
        outage = true;
        fatal = failure;
        exchange.setException(failure);
      } else if (thrown != null && options.finalStatuses().contains(HttpFailure.status(thrown))) {
        finalRefusal = thrown;
      }
      hasSent |= observed.mayChangeSomething();
      // Null also for an error response that the route takes as a result.
      Exception rejected = exchange.getException();
      if (mayHaveTakenEffect(rejected)) {
        effective = true;
        hasSucceeded |= failure == null;
        lookups.confirm();
        identities.add(identity);
        if (atMostOnce && rejected != null && HttpFailure.status(rejected) / 100 != 4) {
          // For example, a route must not catch a redirect, and try a second service.
          fatal = rejected;
        }
      }
    }

    private boolean mayHaveTakenEffect(Exception rejected) {
      return observed.mayChangeSomething()
          && failedLookup == null
          && (rejected == null || !HttpFailure.isWithoutEffect(rejected));
    }

    /** The next steps can read the response, but the next request does not send it. */
    private void prepareNextSteps() {
      Message message = exchange.getMessage();
      Withheld response = null;
      if (message.getBody() == encoded) {
        // The request has failed, or its response is in a variable.
        message.setBody(body);
      } else {
        response = new Withheld(message.getBody(), observed.hasBody() ? payload : body);
      }
      Sent sent = new Sent(headers, removed, observed.hasBody() && response != null);
      WithheldValues.afterRequest(exchange, sent, nextKey(), response);
    }

    /** The route derives each key from the event's, so that suffixes do not pile up. */
    private Object nextKey() {
      return observed.isLookup()
          ? removed.getOrDefault(IdempotencyKeys.HEADER, headers.get(IdempotencyKeys.HEADER))
          : key;
    }
  }
}
