package io.twinbox.local.rows;

import static io.twinbox.local.bigquery.LocalBigQuery.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import io.twinbox.local.rows.Notations.Cell;
import io.twinbox.local.rows.SourceTables.Row;
import io.twinbox.produce.query.QueryTables;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * Reads a table's rows from a CSV file that a spreadsheet has saved. The header line and the
 * separator are detected by looking for the table's column names.
 */
final class CsvFile {

  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

  private static final Pattern TOTAL =
      Pattern.compile(
          "(?iu)(?:(.+) )??((sub-?)?totals?|sum|(gesamt|zwischen)?(summe|ergebnis)|gesamt|totale|totaal|total g.n.ral)");

  private final Path file;
  private final Consumer<String> notes;
  private final List<String> lines;
  private final List<JsonNode> columns;
  private final Map<String, JsonNode> byName = new HashMap<>();

  private final Set<Integer> unknownColumns = new HashSet<>();

  private char separator;
  private int header;

  CsvFile(Path file, List<JsonNode> columns, Consumer<String> notes) {
    this.file = file;
    this.notes = notes;
    this.lines = read(file).lines().toList();
    this.columns = columns;
    columns.forEach(column -> byName.put(normalize(column.path("name").asText()), column));
    QueryTables.PSEUDO_COLUMNS.forEach((name, type) ->
        byName.putIfAbsent(
            normalize(name), JSON.createObjectNode().put("name", name).put("type", type)));
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      // Files that were concatenated have further byte order marks.
      return TopicFile.decode(file.toString(), TopicFile.bytes(file.toString(), in))
          .replace("\uFEFF", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reduces a column name to lower-case letters and digits, so "Order ID" matches order_id. */
  private static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
  }

  List<Row> rows() {
    findHeader();
    List<Row> rows = new ArrayList<>();
    List<Cell> cells = new ArrayList<>();
    Map<Integer, CSVRecord> records = new LinkedHashMap<>();
    List<JsonNode> order = null;
    int line = header + 1;
    String text = String.join("\n", lines.subList(header, lines.size()));
    CSVFormat format =
        CSVFormat.DEFAULT
            .builder()
            .setDelimiter(separator)
            .setIgnoreEmptyLines(false)
            .setIgnoreSurroundingSpaces(lines.get(header).contains(separator + " "))
            .get();
    try (CSVParser csv = CSVParser.parse(text, format)) {
      for (CSVRecord record : csv) {
        if (order == null) {
          order = readHeader(record);
        } else if (!record.stream().allMatch(String::isBlank)) {
          records.put(line, record);
        }
        line = header + (int) csv.getCurrentLineNumber() + 1;
      }
    } catch (IOException | UncheckedIOException e) {
      throw new StartupException(
          file, line, "the quotes of this row do not match", "Double each quote inside a value.");
    }
    List<CSVRecord> below = List.copyOf(records.values());
    List<CSVRecord> above = new ArrayList<>();
    int lastTotal = 0;
    for (int number : records.keySet()) {
      CSVRecord record = below.get(0);
      below = below.subList(1, below.size());
      if (isTotal(record, number, order, above, above.subList(lastTotal, above.size()), below)) {
        notes.accept("%s:%d: this line is a total, and is left out".formatted(file, number));
        lastTotal = above.size();
      } else {
        rows.add(readRow(record, number, order, cells));
        above.add(record);
      }
    }
    new Notations(file, separator).convert(cells);
    return rows;
  }

  /**
   * Returns whether a line is a spreadsheet's total. No label proves that, because it could be a
   * customer's name, so all its numbers must add up. Throws if the line could be either.
   *
   * @param group the rows since the previous total
   */
  private boolean isTotal(
      CSVRecord record,
      int line,
      List<JsonNode> order,
      List<CSVRecord> above,
      List<CSVRecord> group,
      List<CSVRecord> below) {
    List<Integer> filled =
        IntStream.range(0, record.size()).filter(i -> !cell(record, i).isEmpty()).boxed().toList();
    int labelAt =
        filled.stream().filter(i -> label(record, i).matches()).findFirst().orElse(filled.get(0));
    Matcher label = label(record, labelAt);
    boolean hasLabel = label.matches();
    List<Integer> numbers =
        filled.stream()
            .filter(i -> !hasLabel || i != labelAt)
            .filter(i -> i < order.size() && order.get(i) != null)
            .toList();
    List<CSVRecord> others = above.isEmpty() ? below : above;
    if (!numbers.stream().allMatch(i -> isNumeric(order.get(i)))
        || others.isEmpty()
        || (!hasLabel && !below.isEmpty())) {
      return false;
    }
    boolean lacksValue =
        IntStream.range(0, order.size())
            .filter(i -> order.get(i) != null && !numbers.contains(i))
            .filter(i -> i != labelAt || isNumeric(order.get(i)))
            .anyMatch(i -> others.stream().noneMatch(other -> cell(other, i).isEmpty()));
    // A spreadsheet writes "Total", "Grand Total", or "ACME Total" below the rows of ACME.
    boolean isUsual =
        hasLabel
            && (label.group(1) == null
                || label.group(1).equalsIgnoreCase("grand")
                || label.group(1).equals(cell(Iterables.getLast(others), labelAt)));
    boolean addsUp =
        (!numbers.isEmpty() || record.size() < order.size())
            && Stream.of(others, group)
                .filter(rows -> rows.size() > (isUsual ? 0 : 1))
                .anyMatch(rows -> numbers.stream().allMatch(i -> isSum(record, rows, i)));
    if (isUsual ? lacksValue && !addsUp : hasLabel && addsUp) {
      throw new StartupException(
          file,
          line,
          "this line could be a total or a row",
          "Remove it if it is a total. Otherwise, save the rows as JSON.");
    }
    return addsUp && (isUsual || (!hasLabel && lacksValue));
  }

  private static Matcher label(CSVRecord record, int i) {
    return TOTAL.matcher(cell(record, i).replaceFirst(" ?:$", ""));
  }

  private static boolean isNumeric(JsonNode column) {
    return column.path("type").asText().matches("(?i)" + Notations.NUMBERS);
  }

  private static boolean isSum(CSVRecord total, List<CSVRecord> others, int i) {
    return Stream.of(".", ",")
        .anyMatch(point ->
            others.stream()
                    .map(other -> number(cell(other, i), point))
                    .reduce(BigDecimal.ZERO, BigDecimal::add)
                    .compareTo(number(cell(total, i), point))
                == 0);
  }

  private static BigDecimal number(String text, String point) {
    String plain = text.replaceAll("[^-\\d" + point + "]", "").replace(point, ".");
    return plain.matches("-?\\d+(\\.\\d+)?") ? new BigDecimal(plain) : BigDecimal.ZERO;
  }

  private static String cell(CSVRecord record, int i) {
    return i < record.size() ? record.get(i).strip() : "";
  }

  /** Finds the header and the separator in the first 20 lines, because a title may come first. */
  private void findHeader() {
    long most = 0;
    for (int i = 0; i < Math.min(lines.size(), 20); i++) {
      for (char candidate : SEPARATORS) {
        long known =
            List.of(lines.get(i).split("[" + candidate + "]")).stream()
                .filter(name -> byName.containsKey(normalize(name)))
                .count();
        if (known > most) {
          most = known;
          header = i;
          separator = candidate;
        }
      }
    }
    if (most == 0) {
      throw new StartupException(
          file, 1, "there is no header", "Begin the file with a line of column names: " + names());
    }
  }

  /** Returns the table's column for each header cell, or null for an empty or unknown cell. */
  private List<JsonNode> readHeader(CSVRecord record) {
    List<JsonNode> order = new ArrayList<>();
    for (String name : record) {
      JsonNode column = byName.get(normalize(name));
      if (column == null ? isMisspelled(name, record) : order.contains(column)) {
        throw new StartupException(
            file,
            header + 1,
            "%s column `%s`".formatted(column == null ? "unknown" : "duplicate", name),
            "The table has these columns: " + names());
      }
      if (column == null && !name.isBlank()) {
        unknownColumns.add(order.size());
        notes.accept(
            "%s:%d: the table has no column `%s`, so it is left out"
                .formatted(file, header + 1, name));
      }
      order.add(column);
    }
    return order;
  }

  private boolean isMisspelled(String name, CSVRecord header) {
    List<String> present = header.stream().map(CsvFile::normalize).toList();
    return !normalize(name).isEmpty()
        && columns.stream()
            .map(column -> normalize(column.path("name").asText()))
            .anyMatch(column -> !present.contains(column) && isSimilar(normalize(name), column));
  }

  private static boolean isSimilar(String one, String other) {
    Multiset<Character> common = HashMultiset.create(Lists.charactersOf(one));
    Multisets.retainOccurrences(common, HashMultiset.create(Lists.charactersOf(other)));
    return one.length() + other.length() - 2 * common.size() <= 2
        || (common.size() > 3 && (one.contains(other) || other.contains(one)));
  }

  private Row readRow(CSVRecord record, int line, List<JsonNode> order, List<Cell> cells) {
    if (order.stream().skip(record.size()).anyMatch(Objects::nonNull)) {
      throw new StartupException(
          file,
          line,
          "the header has %d columns, and this line only %d".formatted(order.size(), record.size()),
          "Complete the row, or remove it.");
    }
    ObjectNode row = JSON.createObjectNode();
    for (int i = 0; i < record.size(); i++) {
      JsonNode column = i < order.size() ? order.get(i) : null;
      if (column == null && !unknownColumns.contains(i) && !record.get(i).isBlank()) {
        throw new StartupException(
            file,
            line,
            "value %d has no column in the header".formatted(i + 1),
            "Name its column, or put quotes around a value that contains the separator.");
      }
      if (column != null && !record.get(i).isEmpty()) {
        cells.add(new Cell(row, line, column, record.get(i)));
      }
    }
    return new Row(line, row);
  }

  private String names() {
    return columns.stream().map(c -> c.path("name").asText()).collect(Collectors.joining(", "));
  }
}
