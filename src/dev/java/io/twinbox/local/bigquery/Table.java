package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.zetasql.LocalService.TableData;
import com.google.zetasql.SimpleTable;
import com.google.zetasql.StructType;
import com.google.zetasql.StructType.StructField;
import com.google.zetasql.Type;
import com.google.zetasql.TypeFactory;
import com.google.zetasql.Value;
import com.google.zetasql.ZetaSQLOptions.ProductMode;
import com.google.zetasql.ZetaSQLType.TypeKind;
import com.google.zetasql.ZetaSQLValue.ValueProto;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.produce.query.TableName;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;

/** A table, with its rows in ZetaSQL's format. */
final class Table {
  private static final Map<String, Boolean> BOOLEANS =
      Map.of("true", true, "1", true, "false", false, "0", false);

  /** As in BigQuery, a time without a zone is in UTC. */
  private static final DateTimeFormatter TIMESTAMP =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendLiteral('T')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .optionalEnd()
          .appendPattern("[ ][XXX][X]")
          .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
          .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  final String dataset;
  final String name;

  /** The column that every query must filter by, or null. */
  final String partitionColumn;

  private final StructType type;

  /** Has the pseudo-columns too. Only a row that has a value for one has their cells. */
  private final StructType wide;

  private volatile boolean hasPseudoValues;
  private final List<TableData.Row> rows = new ArrayList<>();

  /**
   * @param schema as in BigQuery's schema files
   */
  Table(String dataset, String name, JsonNode schema, String partitionColumn) {
    this(dataset, name, struct(schema), partitionColumn);
  }

  private Table(String dataset, String name, StructType type, String partitionColumn) {
    this.dataset = dataset;
    this.name = name;
    this.partitionColumn = partitionColumn;
    this.type = type;
    wide = withPseudoColumns("");
  }

  private StructType withPseudoColumns(String prefix) {
    List<StructField> fields = new ArrayList<>(type.getFieldList());
    QueryTables.PSEUDO_COLUMNS.forEach(
        (column, kind) -> fields.add(new StructField(prefix + column, scalar(kind))));
    return TypeFactory.createStructType(fields);
  }

  /** Returns what a name in a query stands for, with the columns of the last table. */
  static Table view(TableName name, List<Table> tables, boolean withPseudoColumns) {
    Table last = tables.get(tables.size() - 1);
    if (tables.size() == 1 && !withPseudoColumns && !last.hasPseudoValues) {
      return last;
    }
    StructType type = withPseudoColumns ? last.withPseudoColumns(QueryTables.PREFIX) : last.type;
    Table view = new Table(last.dataset, last.name, type, last.partitionColumn);
    for (Table table : tables) {
      String suffix = name.suffixOf(TableName.of(table.name));
      List<String> columns = table.wide.getFieldList().stream().map(StructField::getName).toList();
      for (TableData.Row row : table.rows()) {
        TableData.Row.Builder cells = TableData.Row.newBuilder();
        for (StructField field : last.wide.getFieldList().subList(0, type.getFieldCount())) {
          int i = columns.indexOf(field.getName());
          cells.addCell(
              suffix != null && field.getName().equals("_TABLE_SUFFIX")
                  ? Value.createStringValue(suffix).serialize()
                  : 0 <= i && i < row.getCellCount()
                      ? row.getCell(i)
                      : ValueProto.getDefaultInstance());
        }
        view.rows.add(cells.build());
      }
    }
    return view;
  }

  boolean hasPseudoValues() {
    return hasPseudoValues;
  }

  private static StructType struct(JsonNode fields) {
    return TypeFactory.createStructType(
        StreamSupport.stream(fields.spliterator(), false)
            .filter(field -> !QueryTables.PSEUDO_COLUMNS.containsKey(field.path("name").asText()))
            .map(field -> {
              String typeName = field.path("type").asText().toUpperCase(Locale.ROOT);
              Type type =
                  typeName.matches("RECORD|STRUCT")
                      ? struct(field.path("fields"))
                      : typeName.equals("RANGE")
                          ? TypeFactory.createRangeType(
                              scalar(field.path("rangeElementType").path("type").asText("DATE")))
                          : scalar(typeName);
              boolean repeated = field.path("mode").asText().equals("REPEATED");
              return new StructField(
                  field.path("name").asText(), repeated ? TypeFactory.createArrayType(type) : type);
            })
            .toList());
  }

  static Type scalar(String name) {
    return TypeFactory.createSimpleType(
        switch (name) {
          case "INTEGER", "INT64" -> TypeKind.TYPE_INT64;
          case "FLOAT", "FLOAT64" -> TypeKind.TYPE_DOUBLE;
          case "BOOLEAN", "BOOL" -> TypeKind.TYPE_BOOL;
          case "DECIMAL" -> TypeKind.TYPE_NUMERIC;
          case "BIGDECIMAL" -> TypeKind.TYPE_BIGNUMERIC;
          // ZetaSQL has no function that builds or reads one, and in JSON it is the same text.
          case "GEOGRAPHY" -> TypeKind.TYPE_STRING;
          default -> TypeKind.valueOf("TYPE_" + name);
        });
  }

  SimpleTable toSimpleTable(String plainName) {
    SimpleTable table = new SimpleTable(plainName);
    type.getFieldList().forEach(field -> table.addSimpleColumn(field.getName(), field.getType()));
    return table;
  }

  synchronized List<TableData.Row> rows() {
    return List.copyOf(rows);
  }

  void append(List<JsonNode> newRows) {
    List<TableData.Row> parsed = newRows.stream().map(this::parseRow).toList();
    synchronized (this) {
      rows.addAll(parsed);
      hasPseudoValues |= parsed.stream().anyMatch(row -> row.getCellCount() > type.getFieldCount());
    }
  }

  TableData.Row parseRow(JsonNode json) {
    boolean isWide = QueryTables.PSEUDO_COLUMNS.keySet().stream().anyMatch(json::has);
    TableData.Row.Builder row = TableData.Row.newBuilder();
    parse(isWide ? wide : type, json).getFieldList().forEach(v -> row.addCell(v.serialize()));
    return row.build();
  }

  private static Value parseColumn(StructField column, JsonNode json) {
    try {
      return parse(column.getType(), json);
    } catch (RuntimeException e) {
      Type type = column.getType();
      boolean hasFields = (type.isArray() ? type.asArray().getElementType() : type).isStruct();
      throw new IllegalArgumentException(
          hasFields
              ? "In %s: %s".formatted(column.getName(), e.getMessage())
              : "The value of %s is not of the type %s"
                  .formatted(column.getName(), type.typeName(ProductMode.PRODUCT_EXTERNAL)),
          e);
    }
  }

  private static Value parse(Type type, JsonNode json) {
    boolean isNull = json.isNull() || json.isMissingNode();
    if (!isNull && (type.isArray() && !json.isArray() || type.isStruct() && !json.isObject())) {
      throw new IllegalArgumentException(
          type.isArray() ? "This is not a list" : "This is not an object");
    }
    if (type.isArray()) {
      List<Value> elements = new ArrayList<>();
      for (JsonNode element : json) {
        elements.add(parse(type.asArray().getElementType(), element));
      }
      return Value.createArrayValue(type.asArray(), elements);
    }
    if (isNull) {
      return Value.createNullValue(type);
    }
    if (type.isStruct()) {
      Set<String> unknown = new TreeSet<>();
      json.fieldNames().forEachRemaining(unknown::add);
      List<Value> fields = new ArrayList<>();
      for (StructField field : type.asStruct().getFieldList()) {
        fields.add(parseColumn(field, json.path(field.getName())));
        unknown.remove(field.getName());
      }
      if (!unknown.isEmpty()) {
        throw new IllegalArgumentException("The schema has no column " + unknown);
      }
      return Value.createStructValue(type.asStruct(), fields);
    }
    return parse(type, json.isContainerNode() ? json.toString() : json.asText());
  }

  /** Parses a scalar of a row or a query parameter. */
  static Value parse(Type type, String text) {
    return switch (type.getKind()) {
      case TYPE_STRING -> Value.createStringValue(text);
      case TYPE_INT64 -> Value.createInt64Value(Long.parseLong(text));
      case TYPE_DOUBLE -> Value.createDoubleValue(Double.parseDouble(text));
      case TYPE_BOOL ->
          Value.createBoolValue(
              Objects.requireNonNull(BOOLEANS.get(text.toLowerCase(Locale.ROOT))));
      case TYPE_NUMERIC -> Value.createNumericValue(new BigDecimal(text));
      case TYPE_BIGNUMERIC -> Value.createBigNumericValue(new BigDecimal(text));
      case TYPE_BYTES ->
          Value.createBytesValue(ByteString.copyFrom(Base64.getDecoder().decode(text)));
      case TYPE_JSON -> Value.createJsonValue(text);
      case TYPE_DATE -> Value.createDateValue(LocalDate.parse(text));
      case TYPE_TIME -> Value.createTimeValue(LocalTime.parse(text));
      case TYPE_DATETIME -> Value.createDatetimeValue(LocalDateTime.parse(text.replace(' ', 'T')));
      case TYPE_TIMESTAMP -> {
        OffsetDateTime time =
            OffsetDateTime.parse(
                text.replaceFirst(" ?UTC$", "Z").replaceFirst(" ", "T"), TIMESTAMP);
        yield Value.createTimestampValueFromUnixMicros(
            time.toEpochSecond() * 1_000_000 + time.getNano() / 1_000);
      }
      case TYPE_INTERVAL, TYPE_RANGE ->
          Value.deserialize(
              type, GoogleSql.get().cast(text, type.typeName(ProductMode.PRODUCT_EXTERNAL)));
      default -> throw new IllegalArgumentException("Type not supported: " + type);
    };
  }
}
