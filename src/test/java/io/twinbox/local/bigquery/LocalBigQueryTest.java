package io.twinbox.local.bigquery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.cloud.NoCredentials;
import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQuery.TableDataListOption;
import com.google.cloud.bigquery.BigQueryException;
import com.google.cloud.bigquery.BigQueryOptions;
import com.google.cloud.bigquery.FieldValueList;
import com.google.cloud.bigquery.Job;
import com.google.cloud.bigquery.JobInfo;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import com.google.cloud.bigquery.TableId;
import io.twinbox.local.InvoicesSample;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The sample topic's query and a few others, through Google's client. */
class LocalBigQueryTest {
  private static final int ROWS = 3_000;
  private static TestBigQuery local;
  private static BigQuery client;

  @BeforeAll
  static void start() {
    local = TestBigQuery.start("project");
    InvoicesSample.addTo(local, ROWS);
    client =
        BigQueryOptions.newBuilder()
            .setHost(local.url())
            .setProjectId("project")
            .setCredentials(NoCredentials.getInstance())
            .build()
            .getService();
  }

  @AfterAll
  static void stop() {
    local.close();
  }

  private static List<FieldValueList> query(String sql, long since, long until) throws Exception {
    List<FieldValueList> rows = new ArrayList<>();
    client
        .query(
            QueryJobConfiguration.newBuilder(sql)
                .addNamedParameter("since", QueryParameterValue.timestamp(since))
                .addNamedParameter("until", QueryParameterValue.timestamp(until))
                .build())
        .iterateAll()
        .forEach(rows::add);
    return rows;
  }

  @Test
  void theSampleQueryReturnsAllPagesWithExactTotals() throws Exception {
    local.faults().pageRows(700);
    BigDecimal sum = BigDecimal.ZERO;
    List<FieldValueList> rows =
        query(Files.readString(Path.of("topics/invoices/query.sql")), 0, 4_000_000_000_000_000L);
    for (FieldValueList row : rows) {
      String payload = row.get("payload").getStringValue();
      sum = sum.add(new BigDecimal(LocalBigQuery.JSON.readTree(payload).get("total").asText()));
    }
    assertThat(rows).hasSize(ROWS);
    assertThat(sum).isEqualByComparingTo(InvoicesSample.sumOfTotals(ROWS));
  }

  @Test
  void pagesEndAfterTenMegabytesAndRowsPerSecondAreLimited() throws Exception {
    assertThat(readFromSecondRow("SELECT REPEAT('x', 900000) FROM UNNEST(GENERATE_ARRAY(1, 20))"))
        .hasSize(11);
    local.faults().rowsPerSecond(1);
    try {
      // That uses up the quota for longer than a busy machine takes.
      assertThat(readFromSecondRow("SELECT n FROM UNNEST(GENERATE_ARRAY(0, 600)) AS n"))
          .hasSize(600);
      assertThatThrownBy(() -> local.faults().chargeRows(1))
          .hasMessageContaining("rows per second");
    } finally {
      local.faults().clear();
    }
  }

  private static Iterable<FieldValueList> readFromSecondRow(String sql) throws Exception {
    Job job = client.create(JobInfo.of(QueryJobConfiguration.of(sql))).waitFor();
    TableId result = job.<QueryJobConfiguration>getConfiguration().getDestinationTable();
    return client.listTableData(result, TableDataListOption.startIndex(1)).getValues();
  }

  @Test
  void aTableThatIsTooLargeToSortIsNamedAsALocalLimit() {
    local.createTable("shop", "large", "[{\"name\": \"text\", \"type\": \"STRING\"}]");
    String row = "{\"text\": \"%s\"}".formatted("x".repeat(1_000_000));
    local.append("shop", "large", List.of(row, row, row, row, row));
    assertThatThrownBy(() -> query("SELECT text FROM shop.large ORDER BY text", 0, 0))
        .hasMessageContaining("The local BigQuery can sort, join or group at most 4 MB");
  }

  @Test
  void aTimeRangeIsExactToTheMicrosecond() throws Exception {
    String latest = "SELECT MAX(updated_at) FROM `project.billing.invoices`";
    long micros = query(latest, 0, 0).get(0).get(0).getTimestampValue();
    String inRange =
        "SELECT COUNT(*) FROM billing.invoices WHERE updated_at >= @since AND updated_at < @until";

    assertThat(query(inRange, micros, micros + 1).get(0).get(0).getLongValue()).isEqualTo(1);
    assertThat(query(inRange, micros + 1, micros + 2).get(0).get(0).getLongValue()).isZero();
  }

  @Test
  void errorsAreReportedWithTheirPosition() {
    assertThatThrownBy(() -> query("SELECT total, xyz FROM billing.invoices", 0, 0))
        .isInstanceOf(BigQueryException.class)
        .hasMessage("Unrecognized name: xyz at [1:15]");
    assertThatThrownBy(() -> query("SELECT 1 FROM billing.nope", 0, 0))
        .hasMessageStartingWith("Not found: Table billing.nope");
  }
}
