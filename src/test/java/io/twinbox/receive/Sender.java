package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.stripe.net.Webhook;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Instant;

/** Sends webhooks that Stripe's own library has signed. */
public record Sender(int port, String topic, String secret) {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static String event(String id, String type) {
    return "{\"id\": \"%s\", \"type\": \"%s\"}".formatted(id, type);
  }

  static String signature(String secret, long time, String body) {
    try {
      return "t=%d,v1=%s"
          .formatted(time, Webhook.Util.computeHmacSha256(secret, time + "." + body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  HttpRequest.Builder request(String body) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:%d/webhooks/%s".formatted(port, topic)))
        .timeout(Patience.LIMIT)
        .header("Stripe-Signature", signature(secret, Instant.now().getEpochSecond(), body))
        .POST(HttpRequest.BodyPublishers.ofString(body, UTF_8));
  }

  static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the response's status. */
  public int send(String body) throws IOException, InterruptedException {
    return send(request(body)).statusCode();
  }
}
