package io.twinbox.receive;

import static io.twinbox.receive.Sender.event;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.spi.RouteController;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ReceiveTest extends TwinboxTest {

  private static final String SECRET = "whsec_shared";

  @BeforeEach
  void useTheSettingsOfTheManual() throws IOException {
    topicFile("topic.properties", Manual.block("receive-webhooks", "Turn it on", "properties"));
  }

  private Sender receive(String routes, String... more) {
    String[] settings =
        Stream.concat(
                Stream.of(
                    "twinbox.receive.port=0",
                    "server.address=127.0.0.1",
                    "twinbox.receive.secret=" + SECRET),
                Stream.of(more))
            .toArray(String[]::new);
    return new Sender(
        start(routes, settings).getBean(Receiver.class).getServerPort(), TOPIC, SECRET);
  }

  private String refused() {
    running().getLast().getBean(Receiver.class).report();
    return jdbc.queryForObject(
        "SELECT CAST(refused AS text) FROM twinbox_receive_status", String.class);
  }

  @Test
  void aWebhookIsAppliedOnceWithItsBodyUnchanged() throws Exception {
    createTopicAndSubscription();
    Sender stripe = receive("receive,dispatch,consume");
    String body =
        "{ \"type\":\"paid\",\r\n \"id\": \"{{topic.name}} ${x} it's 5 €\", \"try\": 1}\n";

    HttpResponse<String> response =
        Sender.send(
            stripe
                .request(body)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .header("CamelSqlQuery", "DROP TABLE effect"));
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEmpty();
    assertThat(response.headers().map().keySet())
        .isSubsetOf("content-length", "date", "connection", "keep-alive");
    eventually().until(() -> count("effect") == 1);
    assertThat(stripe.send(body.replace("1}", "2}"))).isEqualTo(200);

    assertThat(effects()).containsExactly(body);
    assertThat(published().getFirst().getAttributesMap()).containsEntry("type", "paid");
    assertThat(
            jdbc.queryForList("SELECT source || ' ' || event_key FROM pubsub_outbox", String.class))
        .containsExactly("stripe {{topic.name}} ${x} it's 5 €");
    assertThat(count("produce_changed")).isZero();

    // This holds after retention has deleted the payload too.
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    jdbc.execute("DELETE FROM pubsub_outbox");
    assertThat(stripe.send(body.replace("paid", "failed"))).isEqualTo(200);
    assertThat(count("produce_changed")).isOne();
    assertThat(count("pubsub_outbox")).isZero();
  }

  @Test
  void successWaitsForTheCommitOfThisOrAnOverlappingRequest() throws Exception {
    Sender stripe = receive("receive");
    jdbc.execute(
        """
        CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s
          IF NEW.payload = convert_to('%s', 'UTF8') THEN RAISE 'the commit fails'; END IF;
          RETURN NULL;
        END $$;
        CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON pubsub_outbox INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate()
        """
            .formatted(PASS_GATE, event("evt_1", "paid")));
    try (ExecutorService threads = Executors.newCachedThreadPool();
        Connection gate = dataSource(databaseUrl).getConnection()) {
      gate.createStatement().execute("SELECT pg_advisory_lock(1)");
      Future<Integer> first = threads.submit(() -> stripe.send(event("evt_1", "paid")));
      awaitSessionsAtGate(1);
      Future<Integer> repeat = threads.submit(() -> stripe.send(event("evt_1", "paid") + " "));
      awaitBlockedSessions(1);
      assertThat(List.of(first, repeat)).noneMatch(Future::isDone);

      gate.createStatement().execute("SELECT pg_advisory_unlock(1)");
      assertThat(List.of(first.get(), repeat.get())).containsExactly(503, 200);
    }
    assertThat(count("pubsub_outbox")).isOne();
  }

  @Test
  @Tag("slow")
  void withoutTheDatabaseOrTheRouteTheSenderIsToldToTryAgain() throws Exception {
    Sender stripe = receive("receive", IMPATIENT_POOL);
    String database = jdbc.queryForObject("SELECT current_database()", String.class);
    try (Connection admin = dataSource(databaseUrl.replace(database, "postgres")).getConnection()) {
      admin.createStatement().execute("ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");
      admin
          .createStatement()
          .execute(
              "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '%s'"
                  .formatted(database));
      assertThat(stripe.send(event("evt_1", "paid"))).isEqualTo(503);
      running().getFirst().getBean(Receiver.class).report();
      admin.createStatement().execute("ALTER DATABASE " + database + " ALLOW_CONNECTIONS true");
    }
    eventually().until(() -> stripe.send(event("evt_1", "paid")) == 200);
    assertThat(refused()).contains("unavailable");

    RouteController routes = running().getFirst().getBean(CamelContext.class).getRouteController();
    routes.stopRoute("receive");
    assertThat(stripe.send(event("evt_2", "paid"))).isEqualTo(503);
    assertThat(count("pubsub_outbox")).isOne();
    routes.startRoute("receive");
    assertThat(stripe.send(event("evt_2", "paid"))).isEqualTo(200);
  }

  @Test
  void aRefusedRequestIsOnlyCounted(CapturedOutput log) throws Exception {
    Sender stripe = receive("receive", "logging.level.root=INFO");
    URI url = stripe.request("").build().uri();
    String large = " ".repeat(Body.MAX_BYTES - event("evt_1", "paid").length());

    assertThat(new Sender(stripe.port(), TOPIC, "guess").send(event("marker", "paid")))
        .isEqualTo(401);
    assertThat(status(HttpRequest.newBuilder(url).POST(BodyPublishers.ofString("marker"))))
        .isEqualTo(401);
    assertThat(stripe.send("{\"marker\": 1}")).isEqualTo(400);
    assertThat(stripe.send(event("evt_1", "marker\\u0000"))).isEqualTo(400);
    assertThat(respondTo(stripe, "Content-Length: 4000001\r\n\r\n")).startsWith("HTTP/1.1 413");
    byte[] unannounced = new byte[Body.MAX_BYTES + 1];
    assertThat(
            status(
                stripe
                    .request("")
                    .POST(
                        BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(unannounced)))))
        .isEqualTo(413);
    assertThat(respondTo(stripe, "Transfer-Encoding: chunked\r\n\r\nmarker\r\n")).isEmpty();
    assertThat(respondTo(stripe, "marker(: 1\r\n\r\n"))
        .startsWith("HTTP/1.1 400")
        .doesNotContain("marker");
    assertThat(status(stripe.request("").GET())).isEqualTo(405);
    for (String path : List.of("/", "/actuator/health/liveness", "/webhooks/marker")) {
      assertThat(status(stripe.request("").uri(url.resolve(path)))).isEqualTo(404);
    }

    assertThat(refused())
        .isEqualTo(
            "{\"no key\": 1, \"too large\": 2, \"incomplete\": 1, \"no signature\": 1, \"unusable value\": 1, \"wrong signature\": 1}");
    assertThat(count("pubsub_outbox")).isZero();
    assertThat(log.getAll()).doesNotContain("marker", SECRET, "ERROR");
    assertThat(stripe.send(event("evt_1", "paid") + large)).isEqualTo(200);
  }

  private static int status(HttpRequest.Builder request) throws Exception {
    return Sender.send(request).statusCode();
  }

  /** Begins a stranger's request, whose further headers and body are {@code rest}. */
  private static Socket begin(Sender sender, String rest) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), sender.port());
    String head =
        "POST /webhooks/orders HTTP/1.1\r\nHost: a\r\nConnection: close\r\nStripe-Signature: x\r\n";
    socket.getOutputStream().write((head + rest).getBytes(UTF_8));
    return socket;
  }

  private static String respondTo(Sender sender, String rest) throws IOException {
    try (Socket socket = begin(sender, rest)) {
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  @Tag("slow")
  void unfinishedRequestsTakeLimitedMemoryAndTimeAndLetAWebhookPass() throws Exception {
    Sender stripe = receive("receive");
    List<Socket> strangers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      int sent = i < 196 ? 1 : Body.MAX_BYTES - 1;
      strangers.add(begin(stripe, "Content-Length: 4000000\r\n\r\n" + "x".repeat(sent)));
    }

    eventually().until(() -> stripe.send(event("large", "paid") + " ".repeat(500_000)) == 503);
    assertThat(stripe.send(event("usual", "paid") + " ".repeat(30_000))).isEqualTo(200);

    for (Socket stranger : strangers) {
      try (stranger) {
        assertThat(new String(stranger.getInputStream().readAllBytes(), UTF_8))
            .doesNotStartWith("HTTP/1.1 200");
      }
    }
    assertThat(stripe.send(event("large", "paid") + " ".repeat(500_000))).isEqualTo(200);
  }

  @Test
  @Tag("slow")
  void aStrangerCannotKeepAConnectionBySendingSlowly() throws Exception {
    Sender stripe = receive("receive");
    try (Socket inHeaders = begin(stripe, "X: ");
        Socket inBody = begin(stripe, "Content-Length: 1000000\r\n\r\n")) {
      List<Socket> open = new ArrayList<>(List.of(inHeaders, inBody));
      eventually()
          .until(() -> {
            open.removeIf(ReceiveTest::refusesAnotherByte);
            // The sender's own connection outlasts the deadline.
            assertThat(stripe.send(event("evt_1", "paid"))).isEqualTo(200);
            return open.isEmpty();
          });
    }
  }

  private static boolean refusesAnotherByte(Socket socket) {
    try {
      socket.getOutputStream().write('x');
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  @Test
  void itNeedsOnlyItsOwnRoleAndATopicMayHaveAnyName() throws Exception {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    int port =
        receive(
                "receive",
                "topic.name=a+b~c.d",
                "twinbox.migrations=wait",
                "spring.datasource.hikari.connection-init-sql=SET ROLE twinbox_receive")
            .port();

    assertThat(new Sender(port, "a+b~c.d/", SECRET).send(event("evt_1", "paid"))).isEqualTo(200);
    assertThat(refused()).isEqualTo("{}");
    assertThat(count("twinbox_receive_status WHERE accepted_at IS NOT NULL")).isOne();
    assertThatThrownBy(() -> jdbc.execute("SET ROLE twinbox_receive; TABLE pubsub_outbox"))
        .hasStackTraceContaining("permission denied");
  }

  @Test
  @Tag("slow")
  void twoRunningTopicsCannotShareASecret() {
    receive("receive");
    String[] refunds = {
      "topic.name=refunds", "twinbox.receive.secret=new", "twinbox.receive.old-secret=" + SECRET
    };

    assertThatThrownBy(() -> receive("receive", refunds))
        .hasStackTraceContaining("The topics orders and refunds have the same secret");

    stop(running().getFirst());
    receive("receive", refunds);
    assertThat(count("twinbox_receive_status")).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void anEarlierReceiversSourceAndTheKeyCannotChangeUnnoticed() throws Exception {
    jdbc.execute(
        "SELECT outbox_put('orders', '{}', '{\"type\": \"paid\"}', event_key => 'evt_1', source => 'payment-webhook')");

    assertThatThrownBy(() -> receive("receive"))
        .hasStackTraceContaining("source is stripe, but the topic orders has used payment-webhook");

    String source = "twinbox.receive.source=payment-webhook";
    assertThat(receive("receive", source).send(event("evt_1", "paid"))).isEqualTo(200);
    assertThat(count("pubsub_outbox")).isOne();
    assertThat(count("produce_changed")).isZero();

    assertThatThrownBy(() -> receive("receive", source, "twinbox.receive.key=payload.data.id"))
        .hasStackTraceContaining("has used payload.id so far");
  }
}
