package io.twinbox.produce;

import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.FieldValue;
import com.google.cloud.bigquery.StandardSQLTypeName;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of a query. Each page is a map of columns, as arrays that PostgreSQL can unnest. */
public final class Pages implements Iterator<Map<String, Object>> {

  private static final int MIN_ROWS_TO_SPLIT = 200;

  private final ReadAhead pages;
  private final List<String> names;
  private final Progress progress;

  Pages(ReadAhead pages, List<String> names, Progress progress) {
    this.pages = pages;
    this.names = names;
    this.progress = progress;
  }

  long totalRows() {
    return pages.totalRows();
  }

  /** Returns the same rows, to be counted before these are used. */
  Pages copy(Progress progress) {
    return new Pages(pages.again(), names, progress);
  }

  @Override
  public boolean hasNext() {

    return pages.hasNext();
  }

  @Override
  public Map<String, Object> next() {
    return arrays(nextRows());
  }

  /**
   * Returns the next page in parts that can be queued side by side. A page with ordering keys stays
   * whole. Rows with the same event key stay together, so that the first of them is the one sent.
   */
  public List<Map<String, Object>> nextInParts(boolean maySplit) {
    List<Object[]> rows = nextRows();
    int eventKey = names.indexOf("event_key");
    int orderingKey = names.indexOf("ordering_key");
    if (!maySplit
        || rows.size() < MIN_ROWS_TO_SPLIT
        || (orderingKey >= 0 && rows.stream().anyMatch(row -> row[orderingKey] != null))) {
      return List.of(arrays(rows));
    }
    return rows.stream()
        .collect(Collectors.partitioningBy(row -> Objects.hashCode(row[eventKey]) % 2 == 0))
        .values()
        .stream()
        .map(this::arrays)
        .toList();
  }

  private List<Object[]> nextRows() {
    ReadAhead.Page page = pages.next();
    progress.add(page.rows().size(), page.totalRows());
    return page.rows();
  }

  private Map<String, Object> arrays(List<Object[]> rows) {
    Map<String, Object> arrays = new HashMap<>();
    // Columns that the query does not have are NULL.
    TopicQuery.COLUMNS.keySet().forEach(name -> arrays.put(name, null));
    for (int i = 0; i < names.size(); i++) {
      int index = i;
      String name = names.get(i);
      Stream<Object> values = rows.stream().map(row -> row[index]);
      arrays.put(
          name,
          name.equals("payload") ? values.toArray(byte[][]::new) : values.toArray(String[]::new));
    }
    return arrays;
  }

  /** Returns a message's data: BYTES as they are, a STRING as UTF-8, and null for NULL. */
  static byte[] payload(Field column, FieldValue value) {
    if (value.isNull()) {
      return null;
    }
    return column.getType().getStandardType() == StandardSQLTypeName.BYTES
        ? value.getBytesValue()
        : value.getStringValue().getBytes(StandardCharsets.UTF_8);
  }
}
