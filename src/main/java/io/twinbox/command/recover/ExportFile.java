package io.twinbox.command.recover;

import static io.twinbox.command.recover.CsvReader.error;

import io.twinbox.command.recover.CsvReader.Row;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reads idempotency keys and responses from an external service's CSV export of its calls. */
final class ExportFile {

  record Call(long line, String key, String response) {}

  private static final String IDEMPOTENCY_KEY =
      "(?i)[a-z_ .:\\[-]*idempotency[_ -]?key]?( ?\\(.*\\))?";
  private static final String KEY = "(?i)([a-z_ -]*[_ -])?key|(?-i:[A-Za-z]+Key)";
  private static final String RESPONSE = "(?i)(response|answer)([_ -]?(body|json))?|body";

  private List<String> header;
  private int width;
  private int keyColumn = 0;
  private int responseColumn = 1;

  private ExportFile() {}

  static void read(InputStream file, Consumer<Call> calls) throws IOException {
    ExportFile export = new ExportFile();
    CsvReader csv = new CsvReader(file);
    List<Row> titles = new ArrayList<>();
    Row row = csv.read();
    for (; row != null && mayBeTitle(row.cells()) && titles.size() < 10; row = csv.read()) {
      titles.add(row);
      csv.forgetSeparator();
    }
    // Without a header row, the rows that looked like a title may be real calls. Keep them, because
    // Twinbox would repeat any call that it does not find in the file.
    if (row == null || !export.readHeader(row)) {
      titles.forEach(title -> calls.accept(export.call(title)));
    }
    for (; row != null; row = csv.read()) {
      // Skip the header wherever it appears, because each page of an export may repeat it.
      if (!row.cells().equals(export.header)) {
        calls.accept(export.call(row));
      }
    }
  }

  private static boolean mayBeTitle(List<String> cells) {
    return cells.size() == 1
        || (isBlankFrom(1, cells) && cells.get(0).strip().matches("sep=|.* .*"));
  }

  private boolean readHeader(Row row) {
    List<Integer> keys = columns(row, IDEMPOTENCY_KEY);
    keys = keys.isEmpty() ? columns(row, KEY) : keys;
    List<Integer> responses = columns(row, RESPONSE);
    boolean hasTwoColumns = isBlankFrom(2, row.cells());
    // Do not mistake a data row such as `abc123,invalid key` for the header. Its second cell looks
    // like the name of the key column, but it is the service's response.
    if (keys.isEmpty() || (hasTwoColumns && keys.get(0) != 0 && responses.isEmpty())) {
      return false;
    }
    if (keys.size() > 1 || (responses.size() != 1 && !hasTwoColumns)) {
      throw error(
          row.line(),
          "does not say which columns to use. The header needs exactly one column named idempotency_key, and one named response");
    }
    header = row.cells();
    width = header.size();
    keyColumn = keys.get(0);
    responseColumn = responses.isEmpty() ? 1 : responses.get(0);
    return true;
  }

  private Call call(Row row) {
    List<String> cells = row.cells();
    width = width == 0 ? cells.size() : width;
    if (cells.size() == 1) {
      throw error(
          row.line(),
          "has only one column. A call needs its key and its response, with the same separator in each row. If this is a title or a note, remove it");
    }
    if (cells.size() != width || (header == null && !isBlankFrom(2, cells))) {
      throw error(
          row.line(),
          "has %d columns instead of %d. Put a response that contains the separator in quotes. A file with more columns needs a header that names idempotency_key and response"
              .formatted(cells.size(), cells.size() == width ? 2 : width));
    }
    if (row.padded().contains(responseColumn)) {
      throw error(
          row.line(), "has spaces around its response. Remove them, or put the response in quotes");
    }
    return new Call(row.line(), cells.get(keyColumn).strip(), cells.get(responseColumn));
  }

  private static List<Integer> columns(Row row, String name) {
    return IntStream.range(0, row.cells().size())
        .filter(column -> row.cells().get(column).strip().matches(name))
        .boxed()
        .toList();
  }

  private static boolean isBlankFrom(int column, List<String> cells) {
    return cells.stream().skip(column).allMatch(String::isBlank);
  }
}
