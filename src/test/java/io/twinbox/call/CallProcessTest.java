package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

@Tag("long")
class CallProcessTest extends TwinboxTest {

  private final LocalProvider provider = new LocalProvider(0);
  private final List<TwinboxProcess> pods = new ArrayList<>();

  @BeforeEach
  void topic() throws IOException {
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/0571087-charges"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    createTopicAndSubscription();
  }

  @AfterEach
  void stop() {
    pods.forEach(TwinboxProcess::close);
    provider.close();
  }

  private TwinboxProcess pod() {
    TwinboxProcess pod =
        configure(TwinboxProcess.classes("calls-" + pods.size()), "consume")
            .with(providerVariable(), provider.url(), "PROVIDER_KEY", "secret")
            .start();
    pods.add(pod);
    return pod;
  }

  private static PubsubMessage invoice(String id, BigDecimal total) {
    return message(
        "{\"invoice_id\": \"%s\", \"total\": \"%s\"}".formatted(id, total),
        Map.of("outbox_id", id),
        "");
  }

  @Test
  void aProcessThatIsKilledDuringItsCallDoesNotChargeAgain() {
    provider.hold();
    List<PubsubMessage> invoice = List.of(invoice("INV-1", BigDecimal.TEN));
    publish(invoice);
    TwinboxProcess killed = pod();
    eventually().until(() -> provider.charges().size() >= 1);
    killed.kill9();
    provider.release();
    // Publish the invoice again, because a redelivery after the kill would take a minute.
    publish(invoice);
    start("consume", providerVariable() + "=" + provider.url(), "provider.key=secret");

    eventually().until(() -> count("charge") == 1);
    assertThat(provider.charges()).hasSize(1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("INV-1", "INV-1");
  }

  @Test
  void aCustomerIsChargedOnceEvenIfTheConsumerIsKilledBeforeItCommits() throws Exception {
    provider.hold();
    // Publish the invoice again after each kill, to avoid waiting a minute for redelivery.
    List<PubsubMessage> invoice = List.of(invoice("INV-1", BigDecimal.TEN));
    publish(invoice);
    TwinboxProcess first = pod();
    eventually().until(() -> provider.charges().size() >= 1);
    first.kill9();
    provider.release();
    publish(invoice);
    try (Connection lock = dataSource(databaseUrl).getConnection()) {
      lock.setAutoCommit(false);
      lock.createStatement().execute("LOCK TABLE charge");
      TwinboxProcess second = pod();
      awaitBlockedSessions(1);
      second.kill9();
    }
    assertThat(count("charge")).isZero();
    publish(invoice);
    pod();

    eventually().until(() -> count("charge") == 1);
    assertThat(provider.charges()).hasSize(1);
    assertThat(provider.requests()).extracting(Request::key).containsOnly("INV-1");
  }

  @Test
  void aCallInterruptedByShutdownIsRetriedWithTheSameIdempotencyKey() {
    provider.hold();
    publish(List.of(invoice("INV-1", BigDecimal.TEN)));
    TwinboxProcess first = pod();
    eventually().until(() -> provider.charges().size() >= 1);

    first.sigterm();
    assertThat(first.exitCode(Duration.ofSeconds(50))).isEqualTo(143);
    provider.release();
    pod();

    eventually().until(() -> count("charge") == 1 && backlog() == 0);
    assertThat(provider.charges()).hasSize(1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("INV-1", "INV-1");
  }

  @Test
  void anEditedCallRouteIsReloadedWithoutLosingMessages() throws IOException {
    provider.answerAfter(Duration.ofMillis(20));
    start(
        "consume",
        providerVariable() + "=" + provider.url(),
        "provider.key=old",
        "twinbox.reload=true");
    for (int i = 0; i < 20; i++) {
      publish(List.of(invoice("OLD-" + i, BigDecimal.TEN)));
    }
    eventually().until(() -> count("charge") > 0);
    topicFile(
        "call.camel.yaml",
        Files.readString(topicDir.resolve("call.camel.yaml")).replace("Bearer", "Basic"));
    AtomicInteger published = new AtomicInteger(20);
    eventually()
        .until(() -> {
          publish(List.of(invoice("INV-" + published.incrementAndGet(), BigDecimal.TEN)));
          return provider.requests().stream()
              .anyMatch(request -> request.headers().get("authorization").startsWith("Basic"));
        });

    eventually().until(() -> count("charge") == published.get() && backlog() == 0);
    assertThat(provider.charges()).hasSize(published.get());
    assertThat(count("inbox_dead")).isZero();
  }
}
