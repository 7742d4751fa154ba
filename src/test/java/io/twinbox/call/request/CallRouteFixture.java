package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.check.Rules;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.pubsub.Messages;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.mock.env.MockEnvironment;

/** Runs a {@code call.camel.yaml} against the local provider, without a database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CallRouteFixture {

  static final String CHARGE = "- to: PROVIDER/charges";

  static final String NEXT_KEY =
      "- setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/next'}\n";

  private static final String REPEAT_CALL = "twinbox.consume.repeat-call";
  private static final String RECIPES = TopicFile.read(Path.of("docs/write-a-request.md"));

  final LocalProvider provider = new LocalProvider(0);
  private final DataSource unused = new PGSimpleDataSource();
  final MockEnvironment settings = new MockEnvironment();
  CamelContext camel;
  private RequestRunner route;
  Path topicDir;
  String payload;
  boolean atMostOnce;
  RequestSequence sequence;

  /** The rows, as JSON, that every SQL query in the call route returns. */
  String rows;

  Lookups.Database database;

  @BeforeAll
  void startCamel(@TempDir Path folder) throws IOException {
    topicDir = folder;
    Files.writeString(
        folder.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [removeHeader: unused]}");
    camel =
        TopicCamel.create(
            settings
                .withProperty("provider.url", provider.url())
                .withProperty("provider.key", "sk_test")
                .withProperty("provider.password", "s+cret")
                .withProperty("provider.path", "v2/shop"),
            unused);
    camel.setSourceLocationEnabled(true);
    camel.start();
    route = new RequestRunner(camel.createProducerTemplate());
  }

  @BeforeEach
  void reset() {
    settings.setProperty(REPEAT_CALL, "23h");

    provider.reset();
    database = query -> rows;
    payload = "{\"total\": \"119.00\", \"name\": \"Müller 株\"}";
  }

  @AfterAll
  void stop() {
    camel.stop();
    provider.close();
  }

  void allowSharedKeys() {
    settings.setProperty(REPEAT_CALL, "0s");
  }

  static String recipe(String text) {
    assertThat(RECIPES).contains("`" + text + "`");
    return text;
  }

  static String step(String text) {
    return "- " + recipe(text) + "\n";
  }

  static String stepsUnder(String heading) {
    return RECIPES.split("## " + heading + "\n")[1].split("```(yaml\n)?")[1];
  }

  /** Loads a call with these steps, or returns why it is refused. */
  List<Finding> mistakes(String steps) {
    try {
      load(steps);
      return List.of();
    } catch (StartupException e) {
      return e.findings();
    }
  }

  List<Finding> load(String steps) {
    return loadFile(
        "- from:\n    uri: direct:call\n    steps:\n"
            + steps.replace("PROVIDER", provider.url()).indent(6));
  }

  List<Finding> loadFile(String text) {
    try {
      Files.writeString(topicDir.resolve("call.camel.yaml"), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
    List<Finding> warnings = Rules.guard(folder, unused, null);
    folder.start();
    return warnings;
  }

  String run(String key, Map<String, String> attributes, boolean maybeBusy) {
    PubsubMessage message =
        PubsubMessage.newBuilder()
            .setData(ByteString.copyFromUtf8(payload))
            .putAllAttributes(attributes)
            .build();
    boolean hasNoKeys = atMostOnce || "0s".equals(settings.getProperty(REPEAT_CALL));
    sequence = new RequestSequence(key, maybeBusy, hasNoKeys, database);
    return route.run(request -> Messages.copy(message, request), sequence);
  }

  String call(String steps, Map<String, String> attributes) {
    return call(steps, attributes, false);
  }

  String call(String steps, Map<String, String> attributes, boolean maybeBusy) {
    load(steps);
    return run("INV-1", attributes, maybeBusy);
  }

  CallException failure(String steps) {
    return failure(steps, false);
  }

  CallException failure(String steps, boolean maybeBusy) {
    return failureOf(() -> call(steps, Map.of(), maybeBusy));
  }

  static CallException failureOf(ThrowingCallable call) {
    return catchThrowableOfType(CallException.class, call);
  }

  Request request() {
    assertThat(provider.requests()).hasSize(1);
    return provider.requests().get(0);
  }
}
