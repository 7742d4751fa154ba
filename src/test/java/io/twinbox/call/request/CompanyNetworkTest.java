package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Tests a call through a proxy to a service with a private CA and mutual TLS. */
@Tag("slow")
class CompanyNetworkTest extends TwinboxTest {

  private static final String PAGE = "write-a-request";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<String> paths = new CopyOnWriteArrayList<>();
  private volatile boolean proxyIsOpen;

  @Test
  void aCallGoesThroughTheProxyWithCertificatesFromAKubernetesSecret() throws Exception {
    createTopicAndSubscription();
    Map<String, String> files = createCertificate();
    HttpsServer service = startService(files);
    Map<String, String> secret =
        Pattern.compile("--from-file=(\\w+)=(\\S+)")
            .matcher(Manual.block(PAGE, "A private CA or a client certificate", ""))
            .results()
            .collect(Collectors.toMap(entry -> entry.group(1), entry -> files.get(entry.group(2))));
    try (ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      int port = service.getAddress().getPort();
      var _ = threads.submit(() -> serve(proxy, port));
      String options =
          Manual.block(PAGE, "A proxy", "")
                  .replace("proxy.example.com", "127.0.0.1")
                  .replace("3128", "" + proxy.getLocalPort())
              + "&proxyAuthUsername=shop&proxyAuthPassword=RAW({{proxy.password}})&sslBundle=provider"
              + Manual.block(PAGE, "OAuth2", "").replace('?', '&');
      topicFile(
          "call.camel.yaml",
          "- from: {uri: 'direct:call', steps: [to: '{{provider.url}}/pay%s']}".formatted(options));
      try (TwinboxProcess pod =
          configure(TwinboxProcess.classes("consume"), "consume")
              .with(secret)
              .with(
                  providerVariable(),
                  "https://127.0.0.1:" + port,
                  "PROVIDER_PASSWORD",
                  "hush)&hush=${x}{{\n",
                  "PROXY_PASSWORD",
                  "hush\n",
                  "TWINBOX_CONSUME_REPEAT_CALL",
                  "0s")
              .start()
              .ready()) {
        publish("{}", Map.of("outbox_id", "1"));
        eventually()
            .untilAsserted(() ->
                assertThat(pod.output()).contains("uses up no attempt", "The proxy answered 403"));

        proxyIsOpen = true;

        eventually().untilAsserted(() -> assertThat(effects()).as(pod::output).hasSize(1));
        assertThat(paths).containsExactly("/token", "/pay");
        assertThat(pod.output()).doesNotContain("hush", "PRIVATE KEY");
      }
    } finally {
      service.stop(0);
      threads.shutdownNow();
    }
  }

  /** Creates one self-signed certificate, which the CA, the service and the client all use. */
  private Map<String, String> createCertificate() throws Exception {
    List<String> keytool =
        new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    keytool.addAll(
        List.of(
            "-genkeypair -keyalg RSA -alias a -dname CN=a -ext san=ip:127.0.0.1 -keystore a.p12 -storepass unused"
                .split(" ")));
    assertThat(new ProcessBuilder(keytool).directory(topicDir.toFile()).start().waitFor()).isZero();
    char[] password = "unused".toCharArray();
    KeyStore store = KeyStore.getInstance(topicDir.resolve("a.p12").toFile(), password);
    String certificate = pem("CERTIFICATE", store.getCertificate("a").getEncoded());
    return Map.of(
        "ca.pem",
        certificate,
        "client.pem",
        certificate,
        "client.key",
        pem("PRIVATE KEY", store.getKey("a", password).getEncoded()));
  }

  private static String pem(String kind, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
        .formatted(kind, Base64.getMimeEncoder().encodeToString(bytes));
  }

  private HttpsServer startService(Map<String, String> files) throws IOException {
    PemSslStoreDetails trusted = PemSslStoreDetails.forCertificate(files.get("ca.pem"));
    SslBundle bundle =
        SslBundle.of(
            new PemSslStoreBundle(trusted.withPrivateKey(files.get("client.key")), trusted));
    HttpsServer service =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.setHttpsConfigurator(
        new HttpsConfigurator(bundle.createSslContext()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters tls = getSSLContext().getDefaultSSLParameters();
            tls.setNeedClientAuth(true);
            connection.setSSLParameters(tls);
          }
        });
    service.createContext(
        "/",
        http -> {
          try (http) {
            paths.add(http.getRequestURI().toString());
            http.sendResponseHeaders(200, 0);
            http.getResponseBody().write("{\"access_token\": \"hush\"}".getBytes(UTF_8));
          }
        });
    service.setExecutor(threads);
    service.start();
    return service;
  }

  private Void serve(ServerSocket proxy, int port) throws IOException {
    while (true) {
      Socket client = proxy.accept();
      var _ = threads.submit(() -> tunnel(client, port));
    }
  }

  private long tunnel(Socket client, int port) throws IOException {
    try (client;
        Socket service = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String head =
          new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
              .lines()
              .takeWhile(line -> !line.isEmpty())
              .collect(Collectors.joining("\n"));
      int status = !head.contains("Basic c2hvcDpodXNo") ? 407 : proxyIsOpen ? 200 : 403;
      String refusal =
          status == 200
              ? ""
              : "Proxy-Authenticate: Basic realm=a\r\nContent-Length: 0\r\nConnection: close\r\n";
      client
          .getOutputStream()
          .write("HTTP/1.1 %d Proxy\r\n%s\r\n".formatted(status, refusal).getBytes(UTF_8));
      var _ = threads.submit(() -> service.getInputStream().transferTo(client.getOutputStream()));
      return client.getInputStream().transferTo(service.getOutputStream());
    }
  }
}
