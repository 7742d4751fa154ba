package io.twinbox.serve;

import static io.twinbox.receive.Sender.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.FreePort;
import io.twinbox.receive.Sender;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServeWebhooksTest {

  private final SampleServices services = new SampleServices(TwinboxTest.createDatabase());
  private final int port = FreePort.next();
  private final Sender orders = new Sender(port, "orders", "first");
  @TempDir private Path root;
  private ProjectService service;

  @BeforeEach
  void letTwoTopicsReceive() throws IOException {
    SampleProject project = SampleProject.writeTo(root);
    for (String topic : List.of("orders", "stock")) {
      project.set(
          topic,
          "twinbox.receive.signature=stripe\ntwinbox.receive.source=s\ntwinbox.receive.key=payload.id");
    }
    project.set("stock", "twinbox.receive.secret=${STRIPE_WEBHOOK_SECRET}");
    services.variables.put("TWINBOX_RECEIVE_PORT", "" + port);
  }

  @AfterEach
  void stop() {
    service.close();
    services.close();
  }

  private void serve(String without) {
    service =
        new ProjectService(
            root,
            List.of(without.split(",")),
            services.variables,
            Map.of("server.port", "0", "logging.level.root", "WARN"));
    service.load(45);
    service.start((_, _) -> {});
  }

  @Test
  void aPublicServiceReceivesAllTopicsOnOnePortWithOneRoleAndNoProviderKey() throws Exception {
    services.jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    services.jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    services.variables.keySet().removeIf(name -> name.contains("PROVIDER"));
    services.variables.put(
        "SPRING_DATASOURCE_HIKARI_CONNECTIONINITSQL", "SET ROLE twinbox_receive");
    services.variables.put("TWINBOX_MIGRATIONS", "wait");
    services.variables.put("ORDERS_TWINBOX_RECEIVE_SECRET", "first");
    services.variables.put("STOCK_TWINBOX_RECEIVE_SECRET", "second");
    serve("produce,dispatch,consume,maintain,reconcile");

    assertThat(orders.send(event("evt_1", "paid"))).isEqualTo(200);
    assertThat(new Sender(port, "stock", "first").send(event("evt_1", "paid"))).isEqualTo(401);
    assertThat(new Sender(port, "stock", "second").send(event("evt_1", "paid"))).isEqualTo(200);
    assertThat(services.count("pubsub_outbox")).isEqualTo(2);

    service.close();
    assertThatThrownBy(() -> orders.send("{}")).isInstanceOf(ConnectException.class);
    assertThat(services.count("twinbox_receive_status WHERE accepted_at IS NOT NULL")).isEqualTo(2);
  }

  @Test
  void aServiceWithoutReceiveNeedsNoSecretAndOpensNoPort() {
    serve("receive,topics/invoices");

    assertThatThrownBy(() -> orders.send("{}")).isInstanceOf(ConnectException.class);
  }

  @Test
  void aSharedSecretStopsTheStart() {
    services.variables.put("TWINBOX_RECEIVE_SECRET", "first");

    assertThatThrownBy(() -> serve("produce,dispatch,consume,maintain,reconcile"))
        .hasStackTraceContaining("have the same secret");
  }
}
