package io.twinbox.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.twinbox.local.pubsub.TestPubSub;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;

/** The Pub/Sub stand-in as a process meets Google: behind TLS, with a login, and few pings. */
final class PubSubWithTls implements ServerInterceptor {

  static final String ACCOUNT = "twinbox@made-up.invalid";

  private static final String PASSWORD = "unused";
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** The name of each method that was called, followed by the call's authorization header. */
  final Set<String> calls = ConcurrentHashMap.newKeySet();

  final TestPubSub server;

  /** The token endpoint, which gives everyone the token "issued". */
  final HttpsServer issuer =
      HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  private final Path dir;
  private final PrivateKey key;

  PubSubWithTls(Path dir) throws IOException, InterruptedException, GeneralSecurityException {
    this.dir = dir;
    List<String> keytool =
        new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    keytool.addAll(
        List.of(
            "-genkeypair -keyalg RSA -alias a -dname CN=a -ext san=ip:127.0.0.1 -keystore a.p12 -storepass %s"
                .formatted(PASSWORD)
                .split(" ")));
    assertThat(new ProcessBuilder(keytool).directory(dir.toFile()).start().waitFor()).isZero();
    KeyStore store = KeyStore.getInstance(dir.resolve("a.p12").toFile(), PASSWORD.toCharArray());
    key = (PrivateKey) store.getKey("a", PASSWORD.toCharArray());
    SslContext tls =
        GrpcSslContexts.configure(
                SslContextBuilder.forServer(key, (X509Certificate) store.getCertificate("a")))
            .build();
    server =
        TestPubSub.start(options ->
            options
                .sslContext(tls)
                .intercept(this)
                // These are gRPC's default limits, which are stricter than the stand-in's.
                .permitKeepAliveTime(5, TimeUnit.MINUTES)
                .permitKeepAliveWithoutCalls(false));
    startIssuer(SslBundle.of(SslStoreBundle.of(store, PASSWORD, store), SslBundleKey.of(PASSWORD)));
  }

  private void startIssuer(SslBundle tls) {
    byte[] token =
        """
        {"access_token": "issued", "issued_token_type": "access", "token_type": "Bearer", "expires_in": 3600}
        """
            .getBytes(StandardCharsets.UTF_8);
    issuer.setHttpsConfigurator(new HttpsConfigurator(tls.createSslContext()));
    issuer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, token.length);
            exchange.getResponseBody().write(token);
          }
        });
    issuer.setExecutor(task -> new Thread(task).start());
    issuer.start();
  }

  String issuerAddress() {
    return "127.0.0.1:" + issuer.getAddress().getPort();
  }

  /** Returns a made-up service account's key file. */
  Map<String, Object> serviceAccount() {
    String pem =
        "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key.getEncoded()));
    return Map.of(
        "type",
        "service_account",
        "client_id",
        "1",
        "client_email",
        ACCOUNT,
        "private_key_id",
        "1",
        "private_key",
        pem,
        "token_uri",
        "https://" + issuerAddress());
  }

  /** Returns the variables of a process that has no emulator for Pub/Sub, yet stays on loopback. */
  Map<String, String> variables(String endpoint, Map<String, Object> credentials)
      throws IOException {
    Path file = dir.resolve("credentials.json");
    new ObjectMapper().writeValue(file.toFile(), credentials);
    // With this file, Java resolves no other host name.
    Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n");
    return Map.of(
        "PUBSUB_EMULATOR_HOST",
        "",
        "PUBSUB_ENDPOINT",
        endpoint,
        "BIGQUERY_EMULATOR_HOST",
        endpoint,
        "GOOGLE_APPLICATION_CREDENTIALS",
        file.toString(),
        "NO_GCE_CHECK",
        "true",
        "SERVER_ADDRESS",
        "127.0.0.1",
        "JAVA_TOOL_OPTIONS",
        "'-Djdk.net.hosts.file=%s' '-Djavax.net.ssl.trustStore=%s' -Djavax.net.ssl.trustStorePassword=%s"
            .formatted(hosts, dir.resolve("a.p12"), PASSWORD));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    calls.add(call.getMethodDescriptor().getBareMethodName() + " " + headers.get(AUTHORIZATION));
    return next.startCall(call, headers);
  }
}
