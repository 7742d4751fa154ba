package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.Message;
import com.google.zetasql.AnalyzerOptions;
import com.google.zetasql.AnyResolvedExprProto;
import com.google.zetasql.LocalService.EvaluateQueryRequest;
import com.google.zetasql.LocalService.Parameter;
import com.google.zetasql.LocalService.TableData;
import com.google.zetasql.ResolvedArrayScanProto;
import com.google.zetasql.ResolvedFilterScanProto;
import com.google.zetasql.ResolvedFunctionCallBaseProto;
import com.google.zetasql.ResolvedOutputColumnProto;
import com.google.zetasql.ResolvedProjectScanProto;
import com.google.zetasql.ResolvedQueryStmtProto;
import com.google.zetasql.ResolvedScanProto;
import com.google.zetasql.ResolvedTableScanProto;
import com.google.zetasql.SimpleCatalog;
import com.google.zetasql.Type;
import com.google.zetasql.TypeFactory;
import com.google.zetasql.Value;
import io.twinbox.produce.query.EditedSql;
import io.twinbox.produce.query.QueryTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A query with a snapshot of the tables that it reads.
 *
 * <p>ZetaSQL accepts 4 MB of rows at a time. Queries that handle each row on its own run over one
 * part of the table after another. Others (joins, groups, ORDER BY) fail if the tables are larger.
 */
final class Query {
  private static final int MAX_BYTES = 4 * 1024 * 1024;
  private static final int PART_BYTES = 1024 * 1024;

  /** The result's columns and their types. */
  final Map<String, Type> columns = new LinkedHashMap<>();

  /** Roughly what BigQuery would process. */
  final long bytesProcessed;

  final List<Table> referencedTables;

  private final EditedSql edited;
  private final EvaluateQueryRequest query;
  private final Map<String, List<TableData.Row>> inputs = new HashMap<>();
  private final SetMultimap<String, Long> columnsRead = HashMultimap.create();
  private final boolean rowByRow;

  Query(String sql, JsonNode parameters, Map<String, Table> tables) {
    AnalyzerOptions options = GoogleSql.get().options();
    List<Parameter> values = new ArrayList<>();
    for (JsonNode parameter : parameters) {
      String name = parameter.path("name").asText().toLowerCase();
      Type type = Table.scalar(parameter.path("parameterType").path("type").asText());
      JsonNode text = parameter.path("parameterValue").path("value");
      Value value =
          text.isTextual() ? Table.parse(type, text.asText()) : Value.createNullValue(type);
      options.addQueryParameter(name, type);
      values.add(Parameter.newBuilder().setName(name).setValue(value.serialize()).build());
    }
    SimpleCatalog catalog = new SimpleCatalog("tables");
    for (String name : List.of("INT", "INTEGER", "SMALLINT", "BIGINT", "TINYINT", "BYTEINT")) {
      catalog.addType(name, Table.scalar("INT64"));
    }
    Map<String, Table> read = new HashMap<>();
    edited = withPlainNames(sql, tables, read);
    referencedTables = List.copyOf(read.values());
    String flatSql = edited.toString();
    read.forEach((name, table) -> catalog.addSimpleTable(table.toSimpleTable(name)));
    ResolvedQueryStmtProto statement =
        located(() -> GoogleSql.get().analyze(flatSql, options, catalog));
    for (ResolvedOutputColumnProto column : statement.getOutputColumnListList()) {
      columns.put(
          column.getName(), TypeFactory.nonUniqueNames().deserialize(column.getColumn().getType()));
    }
    List<Message> nodes = new ArrayList<>();
    addNodes(statement, nodes);
    List<ResolvedTableScanProto> scans = find(ResolvedTableScanProto.class, nodes);
    long bytes = 0;
    for (ResolvedTableScanProto scan : scans) {
      String name = scan.getTable().getName();
      Table table = read.get(name);
      requirePartitionFilter(table, nodes);
      inputs.put(name, table.rows());
      columnsRead.putAll(name, scan.getColumnIndexListList());
      for (TableData.Row row : inputs.get(name)) {
        for (long column : scan.getColumnIndexListList()) {
          bytes += row.getCell((int) column).getSerializedSize();
        }
      }
    }
    bytesProcessed = bytes;
    rowByRow =
        scans.size() == 1
            && find(ResolvedScanProto.class, nodes).size()
                == scans.size()
                    + find(ResolvedProjectScanProto.class, nodes).size()
                    + find(ResolvedFilterScanProto.class, nodes).size()
                    + find(ResolvedArrayScanProto.class, nodes).size();
    query =
        GoogleSql.get().prepare(flatSql, options, catalog).toBuilder().addAllParams(values).build();
  }

  /**
   * ZetaSQL needs plain table names.
   *
   * @param read gets the tables by those names
   */
  private static EditedSql withPlainNames(
      String sql, Map<String, Table> tables, Map<String, Table> read) {
    QueryTables query = new QueryTables(sql);
    return query.replace(
        name -> name.in(tables.keySet()).stream().anyMatch(t -> tables.get(t).hasPseudoValues()),
        (name, withPseudoColumns) -> {
          List<Table> found = name.in(tables.keySet()).stream().map(tables::get).toList();
          if (found.isEmpty()) {
            return null;
          }
          String plain =
              "twinbox_table_%d_%s".formatted(query.all().indexOf(name), withPseudoColumns);
          read.computeIfAbsent(plain, absent -> Table.view(name, found, withPseudoColumns));
          return plain;
        });
  }

  /** Gives errors the positions that they have in the query as it was sent. */
  private <T> T located(Supplier<T> work) {
    try {
      return work.get();
    } catch (ApiError e) {
      throw new ApiError(e.status, e.reason, edited.relocate(e.getMessage()));
    }
  }

  private static void requirePartitionFilter(Table table, List<Message> nodes) {
    if (table.partitionColumn != null
        && find(ResolvedFilterScanProto.class, nodes).stream()
            .noneMatch(filter -> compares(filter.getFilterExpr(), table.partitionColumn))) {
      throw ApiError.invalidQuery(
          "Cannot query over table '%s.%s' without a filter over column(s) '%s' that can be used for partition elimination"
              .formatted(table.dataset, table.name, table.partitionColumn));
    }
  }

  /** Whether one of the conditions joined by AND compares the column. */
  private static boolean compares(AnyResolvedExprProto condition, String column) {
    ResolvedFunctionCallBaseProto call =
        condition.getResolvedFunctionCallBaseNode().getResolvedFunctionCallNode().getParent();
    String function = call.getFunction().getName();
    if (function.endsWith("$and")) {
      return call.getArgumentListList().stream().anyMatch(part -> compares(part, column));
    }
    return function.matches(".*\\$(equal|greater|greater_or_equal|less|less_or_equal|between)")
        && call.getArgumentListList().stream()
            .anyMatch(part ->
                part.getResolvedColumnRefNode().getColumn().getName().equalsIgnoreCase(column));
  }

  private static <T extends Message> List<T> find(Class<T> type, List<Message> nodes) {
    return nodes.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static void addNodes(Message node, List<Message> nodes) {
    nodes.add(node);
    for (Object value : node.getAllFields().values()) {
      for (Object item : value instanceof List<?> list ? list : List.of(value)) {
        if (item instanceof Message message) {
          addNodes(message, nodes);
        }
      }
    }
  }

  /** BigQuery bills at least 10 MiB per table, and rounds up to whole mebibytes. */
  long bytesBilled() {
    long mebibyte = 1024 * 1024;
    return bytesProcessed == 0
        ? 0
        : Math.max(inputs.size() * 10L, (bytesProcessed + mebibyte - 1) / mebibyte) * mebibyte;
  }

  List<TableData.Row> run() {
    return located(this::evaluate);
  }

  private List<TableData.Row> evaluate() {
    if (!rowByRow) {
      Map<String, TableData> tables = new HashMap<>();
      inputs.forEach((name, rows) ->
          tables.put(name, data(rows.stream().map(row -> onlyRead(name, row)).toList())));
      if (tables.values().stream().mapToLong(TableData::getSerializedSize).sum() > MAX_BYTES) {
        throw ApiError.invalidQuery(
            "The local BigQuery can sort, join or group at most 4 MB of rows");
      }
      return GoogleSql.get().evaluate(query, tables).getRowList();
    }
    String table = inputs.keySet().iterator().next();
    List<TableData.Row> result = new ArrayList<>();
    List<TableData.Row> part = new ArrayList<>();
    int bytes = 0;
    for (TableData.Row row : inputs.get(table)) {
      part.add(row);
      bytes += row.getSerializedSize();
      if (bytes > PART_BYTES) {
        result.addAll(GoogleSql.get().evaluate(query, Map.of(table, data(part))).getRowList());
        part.clear();
        bytes = 0;
      }
    }
    result.addAll(GoogleSql.get().evaluate(query, Map.of(table, data(part))).getRowList());
    return result;
  }

  /** Sets the other columns to NULL, so that more rows fit. */
  private TableData.Row onlyRead(String table, TableData.Row row) {
    TableData.Row.Builder smaller = row.toBuilder();
    for (int column = 0; column < row.getCellCount(); column++) {
      if (!columnsRead.containsEntry(table, (long) column)) {
        smaller.setCell(column, row.getCell(column).getDefaultInstanceForType());
      }
    }
    return smaller.build();
  }

  private static TableData data(List<TableData.Row> rows) {
    return TableData.newBuilder().addAllRow(rows).build();
  }
}
