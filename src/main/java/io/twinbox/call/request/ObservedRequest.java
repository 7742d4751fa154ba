package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.twinbox.config.SecretValues;
import io.twinbox.errors.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import org.apache.camel.http.base.HttpOperationFailedException;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.BufferedHttpEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.io.support.ClassicResponseBuilder;
import org.springframework.util.unit.DataSize;

/**
 * Records a request and its response inside the HTTP client. The Camel message does not reliably
 * show the outcome, because a step may accept any status, or store the response elsewhere.
 */
public final class ObservedRequest {

  private record Answer(ClassicHttpResponse head, Transfer body) {}

  public static final String NAME = "transfer";

  private static final String BASIC_ADVICE =
      ". If the client id and the secret are right, add the option oauth2BodyAuthentication=true (docs/write-a-request.md#oauth2)";

  /** Tokens reserve no memory, because other calls wait for them. So they have a low limit. */
  private static final DataSize MAX_TOKEN_RESPONSE = DataSize.ofKilobytes(256);

  private static final int MAX_REFUSAL_LENGTH = 4096;

  /** The statuses whose responses are about credentials. */
  private static final Set<Integer> DENIED = Set.of(401, 403, 407);

  /** The current request, kept per thread because Camel passes no exchange to the HTTP client. */
  static final ThreadLocal<ObservedRequest> CURRENT = new ThreadLocal<>();

  private final Consumer<ClassicHttpRequest> beforeSending;
  private final LongConsumer reserveHeap;
  private String method;
  private boolean hasBody;
  private boolean connecting;
  private boolean awaitsToken;
  private boolean hasProxy;
  private ClassicHttpResponse received;
  private String tokenResponse;
  private HttpOperationFailedException errorResponse;
  private String tooLarge;
  private boolean mayBeDamaged;

  /** The request as it was sent, with the credentials that the HTTP client has added. */
  private ClassicHttpRequest sent;

  ObservedRequest(Consumer<ClassicHttpRequest> beforeSending, LongConsumer reserveHeap) {
    this.beforeSending = beforeSending;
    this.reserveHeap = reserveHeap;
  }

  /** Returns whether the service may have received a request that has side effects. */
  boolean mayChangeSomething() {
    return !connecting && !awaitsToken && !isLookup();
  }

  boolean isLookup() {
    return "GET".equals(method) || "HEAD".equals(method);
  }

  /** Returns whether the response may have bytes that are invalid in its charset. */
  boolean mayBeDamaged() {
    return mayBeDamaged;
  }

  boolean hasBody() {
    return hasBody;
  }

  /**
   * Returns whether an outage is that of the request's host, and not of the proxy or the token
   * endpoint. A proxy works if it has answered without asking for a login, or has opened a tunnel.
   * Smokescreen also refuses a host with 407.
   */
  boolean blamesHost(Exception failure) {
    boolean proxyWorks =
        received == null
            ? !connecting || Causes.any(failure, SSLException.class::isInstance)
            : received.getCode() != 407 || received.containsHeader("X-Smokescreen-Error");
    return !awaitsToken && (!hasProxy || proxyWorks);
  }

  /** Returns the HTTP error response (400 or above), even if the route tolerates it, or null. */
  HttpOperationFailedException errorResponse() {
    return errorResponse;
  }

  /** Returns the error response as it may be stored, or "" if there was none. */
  String refusal(SecretValues settings) {
    if (errorResponse == null) {
      return "";
    }
    String status = "HTTP " + errorResponse.getStatusCode();
    String withoutBody = status + " (the body is not stored, because it may contain credentials)";
    try {
      SentCredentials credentials = new SentCredentials(sent, settings.secretTexts());
      if (DENIED.contains(errorResponse.getStatusCode()) || credentials.asksForToken()) {
        return withoutBody;
      }
      // PostgreSQL cannot store NUL or half a surrogate pair, and terminals obey control codes.
      return (status
              + "\n"
              + credentials.hideIn(errorResponse.getResponseBody(), MAX_REFUSAL_LENGTH))
          .replaceAll("[\\p{Cc}\\p{Cs}&&[^\n\t]]", " ");
    } catch (IOException | RuntimeException e) {
      // The credentials are unknown, which must not change the call's outcome.
      return withoutBody;
    }
  }

  /** Hides this request's credentials in the error codes of its response. */
  String hideIn(String codes, SecretValues settings) {
    try {
      return sent == null
          ? codes
          : new SentCredentials(sent, settings.secretTexts()).hideIn(codes, codes.length());
    } catch (IOException | RuntimeException e) {
      return "(hidden)";
    }
  }

  /** Describes a response that was too large, of which Camel got only the beginning, or null. */
  String tooLarge() {
    return tooLarge;
  }

  /** Returns an interceptor that tracks whether a request is connecting (TCP, proxy or TLS). */
  static ExecChainHandler connecting(boolean begins) {
    return (request, scope, chain) -> {
      ObservedRequest current = CURRENT.get();
      current.connecting = begins;
      current.sent = current.awaitsToken ? current.sent : request;
      return chain.proceed(request, scope);
    };
  }

  /** Sends a request and records the outcome. The OAuth2 token cache and audience may be null. */
  ClassicHttpResponse execute(
      ClassicHttpRequest request,
      ExecChain.Scope scope,
      ExecChain chain,
      SharedToken token,
      String audience,
      DataSize limit)
      throws IOException, HttpException {
    // A nested request is Camel fetching an OAuth2 token, just before it sends the main request.
    if (method != null) {
      awaitsToken = true;
      if (audience != null) {
        String form =
            EntityUtils.toString(request.getEntity())
                + "&audience="
                + URLEncoder.encode(audience, UTF_8);
        request.setEntity(new StringEntity(form, ContentType.APPLICATION_FORM_URLENCODED));
      }
      SharedToken.Fetch fetch =
          () ->
              tokenIn(
                  request,
                  send(request, chain, new Transfer(scope, MAX_TOKEN_RESPONSE, bytes -> {})));
      tokenResponse = token == null ? fetch.run() : token.get(fetch);
      awaitsToken = false;
      return ClassicResponseBuilder.create(200)
          .setEntity(tokenResponse, ContentType.APPLICATION_JSON)
          .build();
    }
    method = request.getMethod();
    hasProxy = scope.route.getProxyHost() != null;
    if (request.getEntity() != null && !request.getEntity().isRepeatable()) {
      // The body is read again to find its keys, and its credentials after a refusal.
      request.setEntity(new BufferedHttpEntity(request.getEntity()));
    }
    if (method.equals("DELETE") && request.getEntity().getContentLength() == 0) {
      request.setEntity(null);
    }
    hasBody = request.getEntity() != null;
    beforeSending.accept(request);
    Answer answer = send(request, chain, new Transfer(scope, limit, reserveHeap));
    mayBeDamaged = answer.body.mayBeDamaged;
    if (answer.body.excess() != null) {
      tooLarge =
          "The service answered %d, but its response %s"
              .formatted(answer.head.getCode(), answer.body.excess());
    }
    if (answer.head.getCode() >= 400) {
      errorResponse = asFailure(answer.head, answer.body.text());
    }
    if (token != null && tokenResponse != null) {
      token.answered(tokenResponse, answer.head.getCode());
    }
    return answer.head;
  }

  private static String tokenIn(ClassicHttpRequest request, Answer answer) throws IOException {
    if (answer.head.getCode() != 200) {
      boolean refusesBasic =
          request.containsHeader("Authorization")
              && (answer.head.getCode() == 401 || answer.body.text().contains("invalid_client"));
      throw new IOException(
          HttpFailure.describe(asFailure(answer.head, answer.body.text()), codes -> codes)
                  .replace("The service", "The token endpoint")
              + (refusesBasic ? BASIC_ADVICE : ""));
    } else if (answer.body.excess() != null) {
      throw new IOException("The token endpoint's response is too large to be a token");
    }
    return answer.body.text();
  }

  private Answer send(ClassicHttpRequest request, ExecChain chain, Transfer transfer)
      throws IOException, HttpException {
    ClassicHttpResponse response = transfer.send(request, chain);
    received = awaitsToken ? null : response;
    if (connecting) {
      throw new ConnectException(
          "The proxy answered %d instead of connecting to the service"
              .formatted(response.getCode()));
    }
    return new Answer(response, transfer);
  }

  private static HttpOperationFailedException asFailure(ClassicHttpResponse response, String body) {
    Map<String, String> headers = new HashMap<>();
    for (Header header : response.getHeaders()) {
      headers.put(header.getName(), header.getValue());
    }
    return new HttpOperationFailedException("", response.getCode(), "", null, headers, body);
  }
}
