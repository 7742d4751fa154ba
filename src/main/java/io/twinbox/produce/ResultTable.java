package io.twinbox.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.core.CurrentMillisClock;
import com.google.api.gax.retrying.RetrySettings;
import com.google.api.services.bigquery.Bigquery;
import com.google.cloud.RetryHelper;
import com.google.cloud.RetryHelper.RetryHelperException;
import com.google.cloud.ServiceOptions;
import com.google.cloud.bigquery.BigQueryException;
import com.google.cloud.bigquery.BigQueryOptions;
import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.FieldList;
import com.google.cloud.bigquery.FieldValue;
import com.google.cloud.bigquery.StandardSQLTypeName;
import com.google.cloud.bigquery.TableId;
import com.google.cloud.http.HttpTransportOptions;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the table in which BigQuery keeps a query's result.
 *
 * <p>The client's own {@code listTableData} takes ten times as long: it turns each response back
 * into JSON and parses it again, several times, to look for an error.
 */
final class ResultTable implements ReadAhead.Source {

  /**
   * The size to which longer column values are truncated, as BigQuery allows up to 100 MB. A
   * truncated value is never published: it still exceeds Pub/Sub's limit, even after Base64
   * decoding, so its row is rejected.
   */
  private static final int MAX_VALUE_BYTES = 14_000_000;

  private static final JsonFactory JSON = new JsonFactory();

  /**
   * Retries long enough for BigQuery's per-minute read quota, which a whole project shares, to
   * renew. The client's default would give up sooner, and the query would be run and billed again.
   */
  private static final RetrySettings RETRIES =
      ServiceOptions.getDefaultRetrySettings().toBuilder()
          .setMaxAttempts(0)
          .setMaxRetryDelayDuration(Duration.ofSeconds(10))
          .setTotalTimeoutDuration(Duration.ofMinutes(3))
          .build();

  private final Bigquery api;
  private final TableId table;
  private final FieldList columns;
  private final Function<BigQueryException, RuntimeException> explanation;

  /** Creates a reader. {@code explanation} converts errors to exceptions that are safe to log. */
  ResultTable(
      BigQueryOptions client,
      TableId table,
      FieldList columns,
      Function<BigQueryException, RuntimeException> explanation) {
    HttpTransportOptions http = (HttpTransportOptions) client.getTransportOptions();
    this.api =
        new Bigquery.Builder(
                http.getHttpTransportFactory().create(),
                GsonFactory.getDefaultInstance(),
                http.getHttpRequestInitializer(client))
            .setRootUrl(client.getResolvedApiaryHost("bigquery"))
            .setApplicationName(client.getApplicationName())
            .build();
    this.table = table;
    this.columns = columns;
    this.explanation = explanation;
  }

  @Override
  public ReadAhead.Page rows(long index, long count) {
    try {
      return RetryHelper.runWithRetries(
          () -> request(index, count),
          RETRIES,
          new RetryTransientErrors(),
          CurrentMillisClock.getDefaultClock());
    } catch (RetryHelperException e) {
      throw e.getCause() instanceof IOException cause
          ? explanation.apply(new BigQueryException(cause))
          : e;
    }
  }

  private ReadAhead.Page request(long index, long count) throws IOException {
    try (InputStream response =
            api.tabledata()
                .list(table.getProject(), table.getDataset(), table.getTable())
                .setStartIndex(BigInteger.valueOf(index))
                .setMaxResults(count)
                .setPrettyPrint(false)
                .executeAsInputStream();
        JsonParser json = JSON.createParser(new CutStrings(response, MAX_VALUE_BYTES))) {
      return page(json);
    }
  }

  /** Parses a response like <code>{"totalRows": "1", "rows": [{"f": [{"v": "a"}]}]}</code>. */
  private ReadAhead.Page page(JsonParser json) throws IOException {
    List<Object[]> rows = new ArrayList<>();
    long totalRows = -1;
    int column = 0;
    for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
      switch (token == JsonToken.FIELD_NAME ? json.currentName() : "") {
        case "totalRows" -> totalRows = Long.parseLong(json.nextTextValue());
        case "f" -> {
          rows.add(new Object[columns.size()]);
          column = 0;
        }
        case "v" -> {
          String text = json.nextTextValue();
          rows.getLast()[column] = text == null ? null : value(columns.get(column), text);
          column++;
        }
        default -> {}
      }
    }
    if (totalRows < 0) {
      // Fail, because treating a response without totalRows as the last page would lose rows.
      throw new IOException("BigQuery's response does not say how many rows there are");
    }
    return new ReadAhead.Page(rows, totalRows);
  }

  private static Object value(Field column, String text) {
    FieldValue value = FieldValue.of(FieldValue.Attribute.PRIMITIVE, text);
    if (column.getName().equals("payload")) {
      return Pages.payload(column, value);
    }
    return column.getType().getStandardType() == StandardSQLTypeName.TIMESTAMP
        ? value.getTimestampInstant().toString()
        // PostgreSQL cannot store the character NUL, so replace it with the symbol U+2400. The SQL
        // function produce_check_rows looks for that symbol, and rejects the row.
        : value.getStringValue().replace('\0', '\u2400');
  }
}
