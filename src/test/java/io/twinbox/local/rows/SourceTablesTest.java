package io.twinbox.local.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.bigquery.TestBigQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceTablesTest {

  private final List<String> notes = new ArrayList<>();

  @TempDir private Path project;

  private Path topic(String name, String ending, String rows) throws IOException {
    Path folder = Files.createDirectory(project.resolve(name));
    Files.writeString(
        folder.resolve("marts.customers.schema.json"),
        """
        [{"name": "id", "type": "STRING"}, {"name": "rate", "type": "NUMERIC"}]
        """);
    Files.writeString(folder.resolve("marts.customers." + ending), rows);
    return folder;
  }

  private List<String> load(Path... folders) {
    try (TestBigQuery bigQuery = TestBigQuery.start("local")) {
      SourceTables.load(List.of(folders), bigQuery, notes::add);
      return bigQuery.tables();
    }
  }

  @Test
  void aTableWithTheSameRowsInTwoTopicFoldersIsLoadedOnlyOnce() throws IOException {
    assertThat(
            load(
                topic("invoices", "csv", "id,rate\nA,1.50\nA,1.50\nB,\n"),
                topic("mails", "json", "{\"id\":\"B\"}" + "{\"rate\":1.5,\"id\":\"A\"}".repeat(2))))
        .containsExactly("marts.customers (3 rows)");
    assertThat(notes).isEmpty();
  }

  @Test
  void twoTopicsWithConflictingSampleDataForTheSameTableAreReported() throws IOException {
    assertThat(
            load(
                topic("invoices", "csv", "id,rate\nA,1\nB,2\n"),
                topic("mails", "csv", "id,rate\nA,1\nB,3\n")))
        .containsExactly("marts.customers (3 rows)");
    assertThat(notes)
        .singleElement()
        .asString()
        .contains("invoices", "mails", "have different rows for marts.customers");
  }

  @Test
  void oneSchemaFileCoversAllTablesThatMatchAWildcardTableName() throws IOException {
    Path folder = topic("invoices", "csv", "id\nA\n");
    Files.writeString(folder.resolve("query.sql"), "SELECT * FROM `marts.customers*`");
    Files.writeString(folder.resolve("marts.customers_eu.json"), "{\"id\": \"B\"}");

    assertThat(load(folder)).contains("marts.customers_eu (1 row)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [%s]                         | {"home": {"cty": "Ulm"}} | In home: The schema has no column [cty]
          {"fields": [%s]}             | {"home": {"zip": "x"}}   | In home: The value of zip is not of the type INT64
          {"schema": {"fields": [%s]}} | {"home": "Ulm"}          | In home: This is not an object
          {"columns": [%s]}            | {}                       | has no columns
          [%s, {"name": "id"}]         | {}                       | a column lacks its `name` or its `type`
          [%s,                         | {}                       | schema.json:1: this is not valid JSON
          """)
  void anInvalidRecordOrSchemaFailsWithASpecificError(String schema, String row, String mistake)
      throws IOException {
    Path folder = topic("invoices", "json", row);
    Files.writeString(
        folder.resolve("marts.customers.schema.json"),
        schema.formatted(
            """
            {"name": "home", "type": "RECORD", "fields": [{"name": "zip", "type": "INT64"}]}\
            """));

    assertThatThrownBy(() -> load(folder)).hasMessageContaining(mistake);
  }
}
