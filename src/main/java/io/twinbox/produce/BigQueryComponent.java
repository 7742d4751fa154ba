package io.twinbox.produce;

import com.google.cloud.bigquery.BigQuery;
import io.twinbox.config.IgnoredOptions;
import io.twinbox.errors.UriPath;
import java.nio.file.Path;
import java.util.Map;
import org.apache.camel.Endpoint;
import org.apache.camel.Producer;
import org.apache.camel.component.google.bigquery.GoogleBigQueryConnectionFactory;
import org.apache.camel.component.google.bigquery.sql.GoogleBigQuerySQLComponent;
import org.apache.camel.component.google.bigquery.sql.GoogleBigQuerySQLConfiguration;
import org.apache.camel.component.google.bigquery.sql.GoogleBigQuerySQLEndpoint;
import org.springframework.core.env.Environment;

/**
 * Camel's {@code google-bigquery-sql} with a producer of our own, which {@link QueryProducer}
 * describes.
 */
class BigQueryComponent extends GoogleBigQuerySQLComponent {

  private final BigQuery client;
  private final Environment settings;

  BigQueryComponent(BigQuery client, Environment settings) {
    this.client = client;
    this.settings = settings;
  }

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    GoogleBigQuerySQLConfiguration configuration = new GoogleBigQuerySQLConfiguration();
    configuration.parseRemaining(remaining);
    configuration.setConnectionFactory(new GoogleBigQueryConnectionFactory(client));
    // A project's id can have a colon, too.
    Path file =
        Path.of(UriPath.unescape(configuration.getQueryString()).replaceFirst("^.*?file:", ""));
    Endpoint endpoint =
        new GoogleBigQuerySQLEndpoint(uri, this, configuration) {
          @Override
          public Producer createProducer() {
            return new QueryProducer(this, client, file, settings);
          }
        };
    IgnoredOptions.warn("google-bigquery-sql", parameters.keySet());
    setProperties(endpoint, parameters);
    return endpoint;
  }
}
