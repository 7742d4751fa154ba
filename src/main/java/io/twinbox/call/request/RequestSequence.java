package io.twinbox.call.request;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.expression.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePropertyKey;
import org.apache.camel.NamedNode;
import org.apache.commons.io.function.IORunnable;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.net.Host;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * One execution of {@code call.camel.yaml}, which may send several requests. It tracks whether the
 * external service may have acted on any of them, for example by charging a card.
 */
public final class RequestSequence {

  /** Decides when the call's requests may be sent. */
  public interface Throttle {
    /** Waits until the configured rate allows a request. */
    default void awaitSlot() {}

    /** Runs just before a request is sent, and throws if the call has to be postponed. */
    default void admit(String host, boolean mayPostpone) {}

    /** Waits until the heap has room for this many more bytes of a large response. */
    default void reserveHeap(long bytes) {}
  }

  private static final String PROPERTY = "call";

  private static final String OWN_CLIENT =
      "With repeat-call=0s or outputHeader, a request cannot have its own httpClient or clientBuilder, because that"
          + " client might repeat it, and would not get the header";

  private static final String ANSWER_BY_HAND =
      ". The request has reached the service. Make any remaining requests by hand,"
          + " and run call-answer with a response that the handler can use";

  private static final String RAISE_LIMIT =
      ". If the service has to send so much, raise that limit, and run inbox-replay, which uses the same keys";

  private final String key;
  private final boolean maybeBusy;
  private final boolean atMostOnce;

  private final SentKeys sentKeys;

  private final Lookups.Database database;
  private final Lookups lookups;
  private final RequestGaps gaps = new RequestGaps();
  private final CallReport report = new CallReport();
  private Object payload;
  private boolean mayHaveBeenMade;
  private final Set<NamedNode> succeeded = new HashSet<>();
  private boolean isSuccessRecorded;
  private boolean hasRequested;
  private boolean hasSent;
  private boolean hasSetBody;
  private boolean mayHaveDamagedText;

  /** A failure that ends the call, even if the route catches it. */
  private Exception fatal;

  private boolean outage;
  private boolean isChosenHostDown;
  private RuntimeException localFailure;

  private Throttle throttle = new Throttle() {};

  /**
   * Begins a call with the given idempotency key.
   *
   * @param maybeBusy whether the service may still be processing an earlier request with this key
   * @param atMostOnce whether the service would act on a repeated request again
   */
  public RequestSequence(
      String key, boolean maybeBusy, boolean atMostOnce, Lookups.Database database) {
    this.atMostOnce = atMostOnce;
    this.database = database;
    this.lookups = new Lookups(database);
    this.sentKeys = new SentKeys(key, atMostOnce, lookups);
    this.key = key;
    this.maybeBusy = maybeBusy;
  }

  /** Returns the call that the exchange is part of, or null. */
  public static RequestSequence of(Exchange exchange) {
    return exchange.getProperty(PROPERTY, RequestSequence.class);
  }

  void begin(Exchange exchange) {
    payload = exchange.getMessage().getBody();
    // Set UTF-8, because Camel would send a string body in Latin-1.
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
      throw failLocally(e);
    }
  }

  /** Runs a call's SQL query without saving the result, so that a retry reads fresh data. */
  String readAfresh(ConnectionCallback<String> query) {
    return database.query(query);
  }

  /** Asks about a lookup without saving the answer. An error fails the call, as a lookup's does. */
  String describe(ConnectionCallback<String> query) {
    try {
      return readAfresh(query);
    } catch (RuntimeException e) {
      throw failLocally(e);
    }
  }

  /**
   * Fails the call after an error inside Twinbox, such as a failed SQL query. The route cannot
   * ignore the error, because it might then send different requests than a retry would.
   */
  private RuntimeException failLocally(RuntimeException failure) {
    fatal = failure;
    localFailure = failure;
    return failure;
  }

  /** Fails the call, even if the route catches the failure. */
  RuntimeException abort(RuntimeException failure) {
    if (fatal == null) {
      fatal = failure;
    }
    return failure;
  }

  /** Returns the exception from a failed SQL lookup or a postponed HTTP request, or null. */
  public RuntimeException localFailure() {
    return localFailure;
  }

  /** Begins a request. If sentVariable is not null, it names the variable that is the body. */
  Request request(NamedNode step, Exchange exchange, RequestOptions options, String sentVariable)
      throws Exception {
    if (fatal == null
        && options.ownClient()
        && (atMostOnce
            || exchange.getMessage().getHeaders().values().stream()
                .anyMatch(Credential.class::isInstance))) {
      fatal = new IllegalStateException(OWN_CLIENT);
    }
    if (fatal != null) {
      // The route has caught a failure that must end the call, so send no further request. For
      // example, it must not try a second payment provider if the first may have charged the card.
      throw fatal;
    }
    if (hasSucceeded() && !isSuccessRecorded) {
      database.partlyDone();
      isSuccessRecorded = true;
    }
    RuntimeException gap = gaps.beforeRequest(exchange, sentVariable);
    if (gap != null) {
      throw abort(gap);
    }
    throttle.awaitSlot();
    hasRequested = true;
    return new Request(step, exchange, options);
  }

  RequestGaps gaps() {
    return gaps;
  }

  void setBody(Exchange exchange) {
    OwnBody.mark(exchange);
    keepBody(exchange);
  }

  void keepBody(Exchange exchange) {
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

  /** Whether a request other than GET or HEAD may have reached the external service. */
  public boolean hasSent() {
    return hasSent;
  }

  /**
   * Deletes the saved results of the call's SQL queries, so that a retry reads current data. Keeps
   * them if a request may have taken effect, because the retry must then send the same request.
   */
  public void releaseRows() {
    lookups.release();
  }

  /** Whether a request other than a GET or a HEAD has succeeded. */
  public boolean hasSucceeded() {
    return !succeeded.isEmpty();
  }

  public Set<NamedNode> succeededSteps() {
    return succeeded;
  }

  /** Whether the call has ended with an outage of a host that the route does not name itself. */
  public boolean isChosenHostDown() {
    return isChosenHostDown;
  }

  /** Whether a request or a route step has replaced the event's payload as the message body. */
  boolean hasResponse() {
    return hasRequested || hasSetBody;
  }

  /**
   * Returns the error response to a failed call's last request. It is "" if there is none, and null
   * if no request was attempted. It may contain personal data, so it is never part of an error.
   */
  public String refusal() {
    return report.refusal;
  }

  /** Ends the call, and throws a {@link CallException} if it has failed. */
  void end(Exchange exchange) {
    Exception failure = fatal == null ? exchange.getException() : fatal;
    try {
      if (failure == null) {
        lookups.keep();
      } else {
        lookups.release();
      }
    } catch (RuntimeException e) {
      failure = failLocally(e);
    }
    report.end(exchange, failure, outage, mayHaveBeenMade);
  }

  /** One HTTP request of a call. The outcomes of all requests decide the outcome of the call. */
  final class Request {
    private final NamedNode step;

    private final Exchange exchange;
    private final RequestOptions options;
    private final RequestMessage message;
    private final ObservedRequest observed =
        new ObservedRequest(this::beforeSending, throttle::reserveHeap);
    private SentKeys.Use keys;

    private Request(NamedNode step, Exchange exchange, RequestOptions options) {
      this.step = step;
      this.exchange = exchange;
      this.options = options;
      this.message = new RequestMessage(exchange, key, options);
      ObservedRequest.CURRENT.set(observed);
    }

    private void beforeSending(ClassicHttpRequest request) {
      if (request.getMethod().matches("POST|PATCH") && !options.allowsAnyKey()) {
        locally(() -> keys = sentKeys.check(request));
      }
      if (mayHaveDamagedText) {
        locally(() -> ResponseText.requireIntact(request));
      }
      admit(request);
      locally(() -> Credential.fill(request, message.headers));
      if (observed.isLookup()) {
        lookups.afterGet();
      } else {
        locally(lookups::keep);
      }
      IdempotencyKeys.encode(request, key);
      if (atMostOnce) {
        // Use each connection only once. A request on a reused connection fails if the service has
        // closed it meanwhile, and Twinbox could not tell whether the request had arrived.
        request.setHeader(HttpHeaders.CONNECTION, "close");
      }
      if (!request.containsHeader("traceparent")) {
        W3CTraceContextPropagator.getInstance()
            .inject(Context.current(), request, ClassicHttpRequest::setHeader);
      }
    }

    /**
     * Asks the throttle for permission to send the request. The throttle must not postpone an
     * at-most-once call halfway, because the retry would send the earlier requests again.
     */
    private void admit(ClassicHttpRequest request) {
      String host =
          new Host(request.getAuthority().getHostName(), request.getAuthority().getPort())
              .toString();
      report.chosenHost =
          Texts.of(exchange).choosesHost(message.headers.get(Exchange.HTTP_URI)) ? host : null;
      try {
        throttle.admit(host, !(atMostOnce && mayHaveBeenMade));
      } catch (RetryException e) {
        throw failLocally(e);
      }
    }

    private void locally(IORunnable preparation) {
      try {
        preparation.run();
      } catch (IOException e) {
        throw failLocally(new UncheckedIOException(e));
      } catch (RuntimeException e) {
        throw failLocally(e);
      }
    }

    void end() {
      ObservedRequest.CURRENT.remove();
      report.lastRequest = localFailure == null ? observed : report.lastRequest;
      recordOutcome();
      mayHaveDamagedText |= observed.mayBeDamaged();
      if (observed.tooLarge() != null && !options.ignoresBody()) {
        withholdResponse();
      }
      message.prepareNextSteps(observed, payload);
    }

    /** Ends the call, so that no step and no handler gets a response that was cut off. */
    private void withholdResponse() {
      if (exchange.getException() != null) {
        // The status is an error, and decides what happens to the message.
        fatal = exchange.getException();
        return;
      }
      String advice =
          atMostOnce && mayHaveBeenMade
              ? ""
              : observed.isLookup() ? RAISE_LIMIT : ANSWER_BY_HAND + RAISE_LIMIT;
      exchange.setException(
          failLocally(new RetryException(Retry.NEVER, observed.tooLarge() + advice)));
    }

    private void recordOutcome() {
      Exception thrown = exchange.getException();
      Exception failure = thrown == null ? observed.errorResponse() : thrown;
      if (failure != null && HttpFailure.isOutage(failure, maybeBusy, options.expectsConflict())) {
        outage = true;
        isChosenHostDown = report.chosenHost != null && observed.blamesHost(failure);
        fatal = failure;
        exchange.setException(failure);
      } else if (thrown != null && options.finalStatuses().contains(HttpFailure.status(thrown))) {
        report.finalRefusal = thrown;
      }
      hasSent |= observed.mayChangeSomething();
      // This is null even for an HTTP error status, if the step is configured to accept it.
      Exception rejected = exchange.getException();
      if (serviceMayHaveActed(rejected)) {
        mayHaveBeenMade = true;
        succeeded.addAll(failure == null ? List.of(step) : List.of());
        lookups.confirm();
        sentKeys.add(keys);
        if (atMostOnce && rejected != null && HttpFailure.status(rejected) / 100 != 4) {
          // After a redirect or a timeout, the service may still have acted. Abort the call, so
          // that the route cannot catch the error and send the request again.
          fatal = rejected;
        }
      }
    }

    private boolean serviceMayHaveActed(Exception rejected) {
      return observed.mayChangeSomething()
          && localFailure == null
          && (rejected == null || !HttpFailure.isWithoutEffect(rejected));
    }
  }
}
