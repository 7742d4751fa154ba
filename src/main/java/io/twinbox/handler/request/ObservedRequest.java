package io.twinbox.handler.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.camel.http.base.HttpOperationFailedException;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.BasicHttpEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.io.support.ClassicResponseBuilder;
import org.apache.hc.core5.util.Timeout;

/**
 * Records a request and its response inside the HTTP client. The Camel message does not reliably
 * show the outcome, because a step may accept any status, or store the response elsewhere.
 */
public final class ObservedRequest {

  private record Answer(ClassicHttpResponse head, Supplier<String> body) {}

  public static final String NAME = "transfer";

  private static final String BASIC_ADVICE =
      ". If the client id and the secret are right, add the option oauth2BodyAuthentication=true (docs/connect-to-a-service.md#oauth2)";

  /** The current request, kept per thread because Camel passes no exchange to the HTTP client. */
  static final ThreadLocal<ObservedRequest> CURRENT = new ThreadLocal<>();

  private final Consumer<ClassicHttpRequest> beforeSending;
  private String method;
  private boolean hasBody;
  private boolean connecting;
  private boolean awaitsToken;
  private String tokenResponse;
  private HttpOperationFailedException errorResponse;

  ObservedRequest(Consumer<ClassicHttpRequest> beforeSending) {
    this.beforeSending = beforeSending;
  }

  /** Returns whether the service may have received a request that has side effects. */
  boolean mayChangeSomething() {
    return !connecting && !awaitsToken && !isLookup();
  }

  boolean isLookup() {
    return "GET".equals(method) || "HEAD".equals(method);
  }

  boolean hasBody() {
    return hasBody;
  }

  /** Returns the HTTP error response (400 or above), even if the route tolerates it, or null. */
  HttpOperationFailedException errorResponse() {
    return errorResponse;
  }

  /** Returns an interceptor that tracks whether a request is connecting (TCP, proxy or TLS). */
  static ExecChainHandler connecting(boolean begins) {
    return (request, scope, chain) -> {
      CURRENT.get().connecting = begins;
      return chain.proceed(request, scope);
    };
  }

  /** Sends a request and records the outcome. The OAuth2 token cache and audience may be null. */
  ClassicHttpResponse execute(
      ClassicHttpRequest request,
      ExecChain.Scope scope,
      ExecChain chain,
      SharedToken token,
      String audience)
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
      SharedToken.Fetch fetch = () -> tokenIn(request, send(request, scope, chain));
      tokenResponse = token == null ? fetch.run() : token.get(fetch);
      awaitsToken = false;
      return ClassicResponseBuilder.create(200)
          .setEntity(tokenResponse, ContentType.APPLICATION_JSON)
          .build();
    }
    method = request.getMethod();
    hasBody = request.getEntity() != null;
    beforeSending.accept(request);
    Answer answer = send(request, scope, chain);
    if (answer.head.getCode() >= 400) {
      errorResponse = asFailure(answer.head, answer.body.get());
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
              && (answer.head.getCode() == 401 || answer.body.get().contains("invalid_client"));
      throw new IOException(
          HttpFailure.describe(asFailure(answer.head, answer.body.get()))
                  .replace("The service", "The token endpoint")
              + (refusesBasic ? BASIC_ADVICE : ""));
    }
    return answer.body.get();
  }

  private Answer send(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
      throws IOException, HttpException {
    // Enforce a total deadline, because the HTTP client's timeout restarts with each byte received.
    Timeout timeout = scope.clientContext.getRequestConfigOrDefault().getResponseTimeout();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    if (Timeout.isPositive(timeout)) {
      var unused =
          done.orTimeout(timeout.toMilliseconds(), TimeUnit.MILLISECONDS)
              .exceptionally(late -> ((Cancellable) scope.originalRequest).cancel());
    }
    try {
      ClassicHttpResponse response = chain.proceed(request, scope);
      byte[] body = buffer(response);
      if (connecting) {
        throw new ConnectException(
            "The proxy answered %d instead of connecting to the service"
                .formatted(response.getCode()));
      }
      return new Answer(response, () -> new String(body, UTF_8));
    } catch (IOException | IllegalStateException e) {
      if (done.isCompletedExceptionally()) {
        throw new SocketTimeoutException(
            "The request timed out after %d ms".formatted(timeout.toMilliseconds()));
      }
      throw e;
    } finally {
      done.complete(true);
    }
  }

  private static byte[] buffer(ClassicHttpResponse response) throws IOException {
    HttpEntity entity = response.getEntity();
    if (entity == null) {
      return new byte[0];
    }
    byte[] body = EntityUtils.toByteArray(entity);
    response.setEntity(
        new BasicHttpEntity(
            new ByteArrayInputStream(body),
            body.length,
            ContentType.parseLenient(entity.getContentType()),
            entity.getContentEncoding()));
    return body;
  }

  private static HttpOperationFailedException asFailure(ClassicHttpResponse response, String body) {
    Map<String, String> headers = new HashMap<>();
    for (Header header : response.getHeaders()) {
      headers.put(header.getName(), header.getValue());
    }
    return new HttpOperationFailedException("", response.getCode(), "", null, headers, body);
  }
}
