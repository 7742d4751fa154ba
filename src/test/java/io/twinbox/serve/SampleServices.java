package io.twinbox.serve;

import com.google.pubsub.v1.Subscription;
import io.twinbox.files.TopicFile;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.pubsub.TestPubSub;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.core.JdbcTemplate;

public final class SampleServices implements AutoCloseable {

  private static final String PROJECT = "promises";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  public final TestPubSub pubSub = TestPubSub.start();
  public final LocalProvider provider = new LocalProvider(0);
  public final Map<String, String> variables = new HashMap<>();
  public final JdbcTemplate jdbc = new JdbcTemplate();

  public SampleServices(String database) {
    useDatabase(database);
    jdbc.execute("CREATE TABLE applied (position serial, consumer text, what text)");
    jdbc.execute(TopicFile.read(Path.of("topics/invoices/business-tables.sql")));
    List.of("invoices", "orders", "stock").forEach(topic -> pubSub.createTopic(PROJECT, topic));
    for (String folder : SampleProject.CONSUMERS) {
      String[] names = folder.split("/", 2);
      pubSub.createSubscription(
          Subscription.newBuilder()
              .setName("projects/promises/subscriptions/" + names[1])
              .setTopic("projects/promises/topics/" + names[0])
              .setEnableMessageOrdering(true)
              .build());
    }
    variables.put("SERVER_ADDRESS", "127.0.0.1");
    variables.put("GOOGLE_CLOUD_PROJECT", PROJECT);
    variables.put("PUBSUB_EMULATOR_HOST", pubSub.endpoint());
    // This dummy host keeps clients away from the real BigQuery. Tests with a query override it.
    variables.put("BIGQUERY_EMULATOR_HOST", provider.url());
    variables.put("SPRING_DATASOURCE_USERNAME", LocalPostgres.USER);
    variables.put("SPRING_DATASOURCE_PASSWORD", LocalPostgres.PASSWORD);
    variables.put("SPRING_SECURITY_USER_PASSWORD", "console");
    for (String consumer : List.of("PAYMENTS", "MAIL")) {
      variables.put(consumer + "_PROVIDER_URL", provider.url());
      variables.put(consumer + "_PROVIDER_KEY", "key-of-" + consumer);
    }
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
  }

  void useDatabase(String url) {
    jdbc.setDataSource(TwinboxTest.dataSource(url));
    variables.put("SPRING_DATASOURCE_URL", url);
  }

  public void order(int first, int last) {
    jdbc.queryForList(
        "SELECT outbox_put('orders', jsonb_build_object('n', n, 'key', n % 20), '{}', CAST(n % 20 AS text), event_key => 'order ' || n) FROM generate_series(?, ?) AS n",
        first, last);
  }

  public long count(String rows) {
    return jdbc.queryForObject("SELECT count(*) FROM " + rows, Long.class);
  }

  static HttpResponse<String> get(int port, String path, boolean logsIn)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d/actuator/%s".formatted(port, path)));
    if (logsIn) {
      request.header(
          "Authorization", "Basic " + HttpHeaders.encodeBasicAuth("user", "console", null));
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    provider.close();
    pubSub.close();
  }
}
