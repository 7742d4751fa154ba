package io.twinbox.local.rows;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.local.bigquery.LocalBigQuery;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.commons.csv.CSVFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CsvFileTest {

  private static final List<JsonNode> COLUMNS =
      List.of(
          column("order_id", "STRING"),
          column("amount", "NUMERIC"),
          column("at", "TIMESTAMP"),
          column("quantity", "INTEGER"));

  @TempDir private Path folder;
  private final List<String> notes = new ArrayList<>();

  private static JsonNode column(String name, String type) {
    return LocalBigQuery.JSON.valueToTree(Map.of("name", name, "type", type));
  }

  private List<String> read(byte[] content) throws IOException {
    return new CsvFile(Files.write(folder.resolve("a.b.csv"), content), COLUMNS, notes::add)
        .rows().stream()
            .map(SourceTables.Row::values)
            .map(row ->
                "%s %s %s"
                    .formatted(
                        row.get("order_id").asText(),
                        row.get("amount").asText(),
                        row.get("at").asText()))
            .toList();
  }

  @SafeVarargs
  private static <T> T any(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Test
  void aCsvFileYieldsTheSameRowsWithDifferentDelimitersEncodingsAndLocales() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      CSVFormat csv = CSVFormat.EXCEL.builder().setDelimiter(any(random, ',', ';', '\t')).get();
      NumberFormat numbers =
          NumberFormat.getInstance(any(random, Locale.US, Locale.GERMANY, Locale.of("de", "CH")));
      numbers.setMinimumFractionDigits(2);
      numbers.setGroupingUsed(random.nextBoolean());
      DateTimeFormatter times =
          DateTimeFormatter.ofPattern(
              any(
                  random,
                  "yyyy-MM-dd HH:mm:ss",
                  "dd.MM.yyyy HH:mm",
                  "M/d/yyyy h:mm a",
                  "d/M/yyyy H:mm"),
              Locale.US);
      List<String> lines = new ArrayList<>(List.of(any(random, "", "Orders, 2026", "sep=;")));
      lines.add(csv.format(any(random, "order_id", "Order ID"), "amount", "AT", ""));
      List<String> expected = new ArrayList<>();
      for (int row = 0; row < 5; row++) {
        String id = any(random, "007", "Müller; \"Söhne\", €", "two\nlines");
        BigDecimal amount = BigDecimal.valueOf(random.nextInt(-500_000, 500_000_000), 2);
        // The first row uses day 28, so that the parser can tell the day from the month.
        LocalDateTime at =
            LocalDateTime.of(
                2026, random.nextInt(1, 13), row == 0 ? 28 : row, random.nextInt(24), 5);
        lines.add(csv.format(id, numbers.format(amount), times.format(at), ""));
        lines.add(any(random, "", csv.format("", "", "", "")));
        expected.add("%s %s %s".formatted(id, amount.stripTrailingZeros().toPlainString(), at));
      }
      Charset charset = any(random, UTF_8, UTF_16LE);
      boolean hasMark = charset.equals(UTF_16LE) || charset.equals(UTF_8) && random.nextBoolean();
      String text = (hasMark ? "\uFEFF" : "") + String.join(any(random, "\n", "\r\n", "\r"), lines);

      assertThat(read(text.getBytes(charset))).as("seed %d", seed).isEqualTo(expected);
    }
  }

  @Test
  void aFileInALegacyEncodingIsRefusedRatherThanGarbled() {
    byte[] polish = "order_id,at\nŁódź,2026-01-01".getBytes(Charset.forName("windows-1250"));

    assertThatThrownBy(() -> read(polish)).hasMessageContaining(":2: this line is not UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          order_id,at,amount,quantity~A,2026-01-01,1249.24,1~Total,,1249.24, => A => :3: this line is a total
          at;order_id;amount~2026-01-01;A;1,5~Subtotal;;1,5~2026-01-01;B;2~Summe:;;3,5~~ => A B => :5: this line
          order_id,amount~A,1.50~B,2~TOTAL,3.50 => A B => :4: this line is a total
          amount,order_id~1.50,A~2,B~3.50,Total => A B => :4: this line is a total
          at,amount,order_id~2026-01-01,5,A~,5,A Total~2026-01-01,3,B~,8,Summe => A B => :5: this line is a total
          quantity,order_id,amount~1,A,2~Total => A => :3: this line is a total
          order_id,amount~A,1.50~B,2~,3.50 => A B => :4: this line is a total
          at,order_id,amount~2026-01-01,A,5~,A Total,5~2026-01-01,B,3~,Grand Total,8 => A B => :3: this line
          order_id,Remarks,amount~A,call back,1 => A => :1: the table has no column `Remarks`
          order_id,amount,at~Total,3,~A,1,2026-01-01~B,2,2026-01-01 => A B => :2: this line is a total
          order_id,amount,at~A,1,2026-01-01~Total,1,~B,2,2026-01-01 => A B => :3: this line is a total
          order_id,amount,quantity~A,1,1~Lucky Dim Sum,7, => A Lucky_Dim_Sum =>\s
          order_id,amount,quantity~A,1,1~Lucky Dim Sum,, => A Lucky_Dim_Sum =>\s
          order_id,amount,quantity~A,7,1~Auto Total,7,1 => A Auto_Total =>\s
          order_id,amount,at~A,1,2026-01-01~Dim Sum,7,~Total,8, => A Dim_Sum => :4: this line is a total
          order_id,amount,quantity~A,1,1~Total,7,1 => A Total =>\s
          order_id,amount,quantity~A,0,1~B,0,1~,0,5 => A B null =>\s
          order_id~A~Total => A Total =>\s
          order_id,amount~A,1.50~Total,7 => A Total =>\s
          order_id,amount,at~A,1,2026-01-01~Total,1,2026-01-01 => A Total =>\s
          """)
  void totalLinesAndUnknownColumnsAreSkippedWithANote(String lines, String ids, String note)
      throws IOException {
    Path file = Files.writeString(folder.resolve("a.b.csv"), lines.replace('~', '\n'));

    assertThat(new CsvFile(file, COLUMNS, notes::add).rows())
        .extracting(row -> row.values().path("order_id").asText("null").replace(' ', '_'))
        .containsExactly(ids.split(" "));
    assertThat(String.join("\n", notes)).matches(note == null ? "" : "(?s).*\\Q" + note + "\\E.*");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '\'',
      textBlock =
          """
          order_id;amount~A;1.250 => :2: amount can be read in two ways
          order_id,amount,at~A,1.250,01.02.2026 => :2: amount can be read in two ways
          order_id,amount,quantity~A,1 => :2: the header has 3 columns
          order_id,at~A,03/04/2026 => :2: at can be read in two ways
          order_id;amount~A;1,5~~B;1.5 => :4: amount is not written like the values before it
          order_id,at~A,2026-02-30 => :2: at cannot be read
          order_id,quantity~A,1.23457E+11 => :2: quantity cannot be read
          order_id,amount~A,1,50 => :2: value 3 has no column
          order_id,amuont~A,1 => :1: unknown column `amuont`
          order_id,amount~"A,1~B,2 => :2: the quotes of this row do not match
          order_id,amount,at~A,1,2026-01-01~Total,7, => :3: this line could be a total or a row
          order_id,amount~A,10~B,20~Lucky Dim Sum,30 => :4: this line could be a total or a row
          order_id,amount~A,1~Total, => :3: this line could be a total or a row
          A,1 => :1: there is no header
          """)
  void ambiguousOrMalformedInputIsRejectedWithItsLineNumber(String lines, String error) {
    assertThatThrownBy(() -> read(lines.replace('~', '\n').getBytes(UTF_8)))
        .hasMessageContaining(error);
  }
}
