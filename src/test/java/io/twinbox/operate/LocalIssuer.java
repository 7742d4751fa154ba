package io.twinbox.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A mock OpenID Connect issuer on 127.0.0.1, whose login page is a single link. */
final class LocalIssuer implements AutoCloseable {

  static final String CLIENT = "twinbox";
  static final String SECRET = "the-client-secret";

  /** The client secret and all issued codes and tokens, which must never appear in a log. */
  final List<String> secrets = new CopyOnWriteArrayList<>(List.of(SECRET));

  volatile boolean available = true;

  private final RSAKey key = new RSAKeyGenerator(2048).generate();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final Map<String, Map<String, Object>> claimsByCode = new ConcurrentHashMap<>();
  private volatile Map<String, Object> person = Map.of();

  LocalIssuer() throws IOException, JOSEException {
    server.createContext("/", this::respond);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void next(Map<String, Object> claims) {
    person = claims;
  }

  static Map<String, Object> verified(String address) {
    return Map.of("email", address, "email_verified", true);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String body =
          switch (available ? path : "") {
            case "/.well-known/openid-configuration" -> configuration();
            case "/keys" -> new JWKSet(key.toPublicJWK()).toString();
            case "/authorize" -> page(exchange.getRequestURI().getRawQuery());
            case "/token" -> tokens(exchange);
            default -> "";
          };
      exchange
          .getResponseHeaders()
          .add("Content-Type", path.equals("/authorize") ? "text/html" : "application/json");
      exchange.sendResponseHeaders(body.isEmpty() ? 404 : 200, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    } catch (JOSEException e) {
      throw new IOException(e);
    }
  }

  private String configuration() {
    return """
    {"issuer": "URL", "authorization_endpoint": "URL/authorize", "token_endpoint": "URL/token",
     "jwks_uri": "URL/keys", "subject_types_supported": ["public"]}
    """
        .replace("URL", url());
  }

  private String page(String query) {
    Map<String, List<String>> asked = URLUtils.parseParameters(query);
    long now = Instant.now().getEpochSecond();
    Map<String, Object> claims =
        new HashMap<>(
            Map.of("iss", url(), "aud", CLIENT, "sub", "1", "iat", now, "exp", now + 600));
    claims.put("nonce", asked.get("nonce").get(0));
    claims.putAll(person);
    String code = secret(UUID.randomUUID().toString());
    claimsByCode.put(code, claims);
    return "<a href=\"%s?%s\">Continue</a>"
        .formatted(
            asked.get("redirect_uri").get(0),
            URLUtils.serializeParameters(
                Map.of("code", List.of(code), "state", asked.get("state"))));
  }

  private String tokens(HttpExchange exchange) throws IOException, JOSEException {
    String login = Base64.getEncoder().encodeToString((CLIENT + ":" + SECRET).getBytes(UTF_8));
    if (!("Basic " + login).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      return "";
    }
    String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    JWSObject token =
        new JWSObject(
            new JWSHeader(JWSAlgorithm.RS256),
            new Payload(claimsByCode.remove(URLUtils.parseParameters(form).get("code").get(0))));
    token.sign(new RSASSASigner(key));
    return JSONObjectUtils.toJSONString(
        Map.of(
            "token_type", "Bearer",
            "access_token", secret(UUID.randomUUID().toString()),
            "id_token", secret(token.serialize())));
  }

  private String secret(String text) {
    secrets.add(text);
    return text;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
