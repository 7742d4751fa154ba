package io.twinbox.command.test;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares table rows. Each row is a map from column name to text. Strings are quoted where needed,
 * so that the string "12" differs from the number 12. Each field of a JSON column becomes a column
 * of its own, such as {@code payload.total}.
 */
final class Rows {

  static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final Pattern AMBIGUOUS =
      Pattern.compile("(?s)|null|true|false|absent|\\{}|-?[\\d.]+|[\"\\s].*|.*\\s");

  private Rows() {}

  static String text(Object value) {
    return value instanceof String text ? text : JSON.valueToTree(value).toString();
  }

  static JsonNode read(String text) {
    try {
      return JSON.readValue(text, JsonNode.class);
    } catch (JsonProcessingException e) {
      return TextNode.valueOf(text);
    }
  }

  static Map<String, String> parse(String json, String... untyped) {
    ObjectNode row = (ObjectNode) read(json);
    for (Map.Entry<String, JsonNode> column : row.properties()) {
      if (column.getValue().asText().matches("(?s)[{\\[].*")) {
        column.setValue(read(column.getValue().asText()));
      }
    }
    return flatten(row, untyped);
  }

  /**
   * Flattens nested JSON to a map with keys such as {@code payload.total}.
   *
   * @param untyped the columns in which the number 1 and the string "1" count as equal
   */
  static Map<String, String> flatten(JsonNode columns, String... untyped) {
    Map<String, String> row = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> column : columns.properties()) {
      add(column.getKey(), column.getValue(), List.of(untyped).contains(column.getKey()), row);
    }
    return row;
  }

  private static void add(String name, JsonNode value, boolean untyped, Map<String, String> row) {
    if (value.isObject() && !value.isEmpty()) {
      value.properties().forEach(f -> add(name + "." + f.getKey(), f.getValue(), untyped, row));
    } else if (value.isArray()) {
      row.put(name + ".length", String.valueOf(value.size()));
      for (int i = 0; i < value.size(); i++) {
        add("%s[%d]".formatted(name, i), value.get(i), untyped, row);
      }
    } else if (value.isTextual() || untyped && (value.isNumber() || value.isBoolean())) {
      String text = value.asText();
      row.put(name, AMBIGUOUS.matcher(text).matches() ? TextNode.valueOf(text).toString() : text);
    } else if (value.isNumber()) {
      row.put(name, value.decimalValue().stripTrailingZeros().toPlainString());
    } else {
      row.put(name, value.toString());
    }
  }

  /**
   * Compares rows in any order. Only the columns that an expected row has are compared.
   *
   * @param line formats a difference, given the expected row's index, or -1 for an unexpected row
   */
  static List<String> compare(
      List<Map<String, String>> expected,
      List<Map<String, String>> found,
      BiFunction<Integer, String, String> line) {
    Integer[] owners = new Integer[found.size()];
    List<Integer> missing = new ArrayList<>();
    for (int row = 0; row < expected.size(); row++) {
      if (!match(row, expected, found, owners, new HashSet<>())) {
        missing.add(row);
      }
    }
    List<Map<String, String>> others =
        IntStream.range(0, found.size())
            .filter(row -> owners[row] == null)
            .mapToObj(found::get)
            .collect(Collectors.toCollection(ArrayList::new));
    List<String> differences = new ArrayList<>();
    for (int row : missing) {
      Map<String, String> closest = closest(expected.get(row), others);
      others.remove(closest);
      differences.add(line.apply(row, difference(expected.get(row), closest)));
    }
    Set<String> named =
        expected.stream().flatMap(row -> row.keySet().stream()).collect(Collectors.toSet());
    for (Map<String, String> row : others) {
      Map<String, String> shown = named.isEmpty() ? row : Maps.filterKeys(row, named::contains);
      differences.add(line.apply(-1, " %s is unexpected".formatted(text(shown))));
    }
    return differences;
  }

  /**
   * Pairs an expected row with an actual row, and reassigns earlier pairs if necessary.
   *
   * @param owners for each actual row, the index of the expected row that it is paired with
   */
  private static boolean match(
      int row,
      List<Map<String, String>> expected,
      List<Map<String, String>> found,
      Integer[] owners,
      Set<Integer> tried) {
    for (int i = 0; i < found.size(); i++) {
      if (differing(expected.get(row), found.get(i)).findAny().isEmpty()
          && tried.add(i)
          && (owners[i] == null || match(owners[i], expected, found, owners, tried))) {
        owners[i] = row;
        return true;
      }
    }
    return false;
  }

  private static Map<String, String> closest(
      Map<String, String> wanted, List<Map<String, String>> rows) {
    return rows.stream().max(Comparator.comparingInt(row -> same(wanted, row).size())).orElse(null);
  }

  private static Map<String, String> same(Map<String, String> wanted, Map<String, String> found) {
    return Maps.filterEntries(wanted, found.entrySet()::contains);
  }

  private static Stream<String> differing(Map<String, String> wanted, Map<String, String> found) {
    return wanted.keySet().stream()
        .filter(name -> !Objects.equals(wanted.get(name), found.get(name)));
  }

  private static String difference(Map<String, String> wanted, Map<String, String> found) {
    if (found == null) {
      return " %s is missing".formatted(text(wanted));
    }
    Map<String, String> same = same(wanted, found);
    return differing(wanted, found)
        .map(name -> "%s is %s instead of %s".formatted(name, at(found, name), at(wanted, name)))
        .collect(Collectors.joining(", ", same.isEmpty() ? ": " : " " + text(same) + ": ", ""));
  }

  private static String at(Map<String, String> row, String name) {
    return Objects.requireNonNullElse(row.get(name), "absent");
  }

  private static String text(Map<String, String> row) {
    return "{%s}"
        .formatted(Joiner.on(", ").withKeyValueSeparator(": ").useForNull("absent").join(row));
  }
}
