package io.twinbox.produce;

import com.google.cloud.NoCredentials;
import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQueryOptions;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.TableFinder;
import io.twinbox.produce.query.QueryTables;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Connects the produce route to BigQuery, or to a local stand-in. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnRouteSet("produce")
public class BigQueryConfiguration {

  @Bean("google-bigquery-sql-component")
  BigQueryComponent bigQuery(
      @Value("${google.cloud.project}") String project,
      @Value("${bigquery.emulator.host}") String emulatorHost,
      Environment settings) {
    return new BigQueryComponent(client(project, emulatorHost), settings);
  }

  /** Leaves out the project, because a query may or may not name it. */
  @Bean
  public TableFinder tableFinder() {
    return query ->
        new QueryTables(query)
            .all().stream().map(name -> name.dataset() + "." + name.table()).toList();
  }

  public static BigQuery client(String project, String emulatorHost) {
    BigQueryOptions.Builder options =
        BigQueryOptions.newBuilder()
            .setProjectId(project)
            .setResultRetryAlgorithm(new RetryTransientErrors());
    if (!emulatorHost.isBlank()) {
      options
          .setHost(emulatorHost.contains("://") ? emulatorHost : "http://" + emulatorHost)
          .setCredentials(NoCredentials.getInstance());
    }
    return options.build().getService();
  }
}
