package io.twinbox.produce.query;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A BigQuery table's name. The project may be empty, and a wildcard table ends with *. */
public record TableName(String project, String dataset, String table) {

  public static TableName of(String name) {
    List<String> parts = List.of(name.replace("`", "").split("\\s*[.:]\\s*", -1));
    int last = parts.size() - 1;
    return new TableName(
        String.join(".", parts.subList(0, Math.max(0, last - 1))),
        last > 0 ? parts.get(last - 1) : "",
        parts.get(last));
  }

  public boolean isWildcard() {
    return table.endsWith("*");
  }

  /**
   * Returns the part of a table's name that this wildcard matches, such as 2026 for orders_2026 and
   * orders_*. Returns null if this name is not a wildcard, or if {@code shard} is one.
   */
  public String suffixOf(TableName shard) {
    return isWildcard() && !shard.isWildcard() ? shard.table.substring(table.length() - 1) : null;
  }

  private boolean reads(TableName other) {
    return dataset.equals(other.dataset)
        && (isWildcard()
            ? other.table.startsWith(table.substring(0, table.length() - 1))
            : table.equals(other.table));
  }

  /**
   * Returns the tables that match this name, sorted. If several Google Cloud projects have a match,
   * this name's own project wins. The fallback is the tables that name no project.
   */
  public List<String> in(Collection<String> tables) {
    List<String> found = tables.stream().filter(name -> reads(of(name))).sorted().toList();
    List<String> projects = found.stream().map(name -> of(name).project).distinct().toList();
    String best = projects.contains(project) ? project : "";
    return found.stream()
        .filter(name -> projects.size() == 1 || of(name).project.equals(best))
        .toList();
  }

  /**
   * Returns the name of the schema that describes this table, or null. Shards such as
   * orders_20260101 and orders_20260102 can share one schema.
   */
  public String schemaIn(Collection<String> schemas) {
    List<String> own = in(schemas);
    TableName siblings = new TableName(project, dataset, table.replaceFirst("\\d{4,}\\*?$", "*"));
    return Stream.of(
            own,
            schemas.stream().filter(name -> of(name).isWildcard() && of(name).reads(this)).toList(),
            siblings.in(schemas).stream().filter(name -> name.matches(".*\\d{4}")).toList())
        .filter(found -> !found.isEmpty())
        // Of several date-suffixed tables, use the newest one's schema, as BigQuery does.
        .map(List::getLast)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the name of this table's schema, or null. If the query reads a wildcard table such as
   * orders_*, its schema is the fallback for tables such as orders_2026.
   */
  public String schemaIn(Collection<String> schemas, List<TableName> readByQuery) {
    return Stream.concat(
            Stream.of(this),
            readByQuery.stream().filter(name -> name.isWildcard() && name.reads(this)))
        .map(name -> name.schemaIn(schemas))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public String toString() {
    return String.join(".", project, dataset, table).replaceFirst("^\\.+", "");
  }
}
