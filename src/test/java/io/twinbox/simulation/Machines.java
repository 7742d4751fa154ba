package io.twinbox.simulation;

import static org.springframework.test.util.ReflectionTestUtils.getField;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.springframework.util.FileSystemUtils;

/** What all simulation runs share: PostgreSQL, BigQuery, an HTTP server and the pods. */
final class Machines implements AutoCloseable {

  private static final Path TOPICS = Path.of("src/test/resources/simulation/topics");

  final TestBigQuery bigQuery = TestBigQuery.start("simulation");
  final Database outbox;

  final Map<String, Object> environment = new HashMap<>();

  final Pod orders;

  final Pod ledger;
  final Pod billing;

  /** The mail consumer's pod, which also publishes the receipt events that the ledger emits. */
  final Pod mail;

  final List<Pod> consumers;
  final List<Pod> pods;

  /** The consumers' database, which may be the same as the outbox's database. */
  volatile Database inbox;

  volatile HttpHandler services;

  private final LocalPostgres postgres = LocalPostgres.startWithoutDurability();
  private final Switchboard switchboard = new Switchboard();
  final Path topics = Files.createTempDirectory("twinbox-simulation");
  private final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final Database second;
  private boolean callIsEdited;

  /**
   * The URL path and credentials for the payment provider. The provider still recognises earlier
   * idempotency keys after the secret changes, but not after the path or account changes.
   */
  record Login(String path, String account, int secret) {
    static final Login FIRST = new Login("", "shop", 1);
  }

  Login login = Login.FIRST;

  Machines() throws IOException, SQLException {
    DriverManager.registerDriver(switchboard);
    FileSystemUtils.copyRecursively(TOPICS, topics);
    Database.createTemplate(postgres);
    outbox = new Database(postgres, "outbox");
    second = new Database(postgres, "inbox");
    inbox = outbox;
    http.createContext("/", request -> services.handle(request));
    http.start();
    String host = "127.0.0.1:" + http.getAddress().getPort();
    environment.put("service.url", "http://" + host);
    environment.put("provider.key", "shop 1");
    // The Pub/Sub address is a placeholder, because no simulated pod has a Pub/Sub client.
    environment.put("pubsub.emulator.host", host);
    environment.put("bigquery.emulator.host", bigQuery.url());
    environment.put("google.cloud.project", "simulation");
    environment.put("spring.datasource.username", LocalPostgres.USER);
    environment.put("spring.datasource.password", LocalPostgres.PASSWORD);
    orders = pod("orders", "produce,dispatch", () -> outbox);
    ledger = pod("orders/ledger", "consume", () -> inbox);
    billing = pod("orders/billing", "consume", () -> inbox);
    mail = pod("receipts/mail", "consume,dispatch", () -> inbox);
    consumers = List.of(ledger, billing, mail);
    pods = List.of(orders, ledger, billing, mail);
  }

  private Pod pod(String folder, String routes, Supplier<Database> database) {
    Map<String, Object> settings = new HashMap<>(environment);
    settings.put("twinbox.routes", routes);
    Path dir = topics.resolve(folder);
    return new Pod(dir.getFileName().toString(), dir, database, settings);
  }

  /** Stops the pods, and resets the data and settings that the previous simulation has changed. */
  void reset(boolean twoDatabases) {
    pods.forEach(Pod::stop);
    inbox = twoDatabases ? second : outbox;
    databases().forEach(Database::empty);
    ((Map<?, ?>) getField(bigQuery, "tables")).clear();
    ((Map<?, ?>) getField(getField(bigQuery, "api"), "jobs")).clear();
    bigQuery.createTable("shop", "orders", read(TOPICS.resolve("orders/shop.orders.schema.json")));
    configureTopic("twinbox.source", "shop");
    configureTopic("twinbox.produce.from", "1970-01-01T00:00:00Z");
    if (!login.equals(Login.FIRST)) {
      deploy(Login.FIRST);
    }
    if (callIsEdited) {
      editCall();
    }
  }

  List<Database> databases() {
    return hasTwoDatabases() ? List.of(outbox, inbox) : List.of(outbox);
  }

  String option(Database database) {
    return !hasTwoDatabases()
        ? ""
        : database == outbox ? " --database=outbox" : " --database=inbox";
  }

  boolean hasTwoDatabases() {
    return inbox != outbox;
  }

  void configureTopic(String setting, Object value) {
    orders.settings.put(setting, value.toString());
    edit(
        orders.folder.resolve("topic.properties"),
        text -> text.replaceAll("(?m)^" + setting + "=.*\n", "") + setting + "=" + value + "\n");
  }

  void editCall() {
    callIsEdited = !callIsEdited;
    edit(
        billing.folder.resolve("call.camel.yaml"),
        text -> text.replaceFirst("Key}/\\w+", callIsEdited ? "Key}/edited" : "Key}/charge"));
    billing.reload();
  }

  void deploy(Login next) {
    login = next;
    billing.settings.put("service.url", environment.get("service.url") + next.path);
    billing.settings.put("provider.key", next.account + " " + next.secret);
    billing.reload();
    billing.heartbeat();
  }

  private static void edit(Path file, UnaryOperator<String> change) {
    try {
      Files.writeString(file, change.apply(read(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    pods.forEach(Pod::close);
    http.stop(0);
    bigQuery.close();
    postgres.close();
    DriverManager.deregisterDriver(switchboard);
    FileSystemUtils.deleteRecursively(topics);
  }
}
