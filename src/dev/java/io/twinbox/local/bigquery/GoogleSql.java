package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.zetasql.AnalyzerOptions;
import com.google.zetasql.FileDescriptorSetsBuilder;
import com.google.zetasql.JniChannelProvider;
import com.google.zetasql.LanguageOptions;
import com.google.zetasql.LocalService.AnalyzeRequest;
import com.google.zetasql.LocalService.EvaluateQueryRequest;
import com.google.zetasql.LocalService.TableContent;
import com.google.zetasql.LocalService.TableData;
import com.google.zetasql.ResolvedQueryStmtProto;
import com.google.zetasql.SimpleCatalog;
import com.google.zetasql.SimpleCatalogProtos.SimpleCatalogProto;
import com.google.zetasql.ZetaSQLOptions.ErrorMessageMode;
import com.google.zetasql.ZetaSQLOptions.LanguageFeature;
import com.google.zetasql.ZetaSQLOptions.ProductMode;
import com.google.zetasql.ZetaSQLValue.ValueProto;
import com.google.zetasql.ZetaSqlLocalServiceGrpc;
import com.google.zetasql.ZetaSqlLocalServiceGrpc.ZetaSqlLocalServiceBlockingStub;
import com.google.zetasql.io.grpc.Status;
import com.google.zetasql.io.grpc.StatusRuntimeException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** ZetaSQL, Google's reference implementation of BigQuery's SQL. It runs in this process. */
final class GoogleSql {
  private static GoogleSql instance;

  private final ZetaSqlLocalServiceBlockingStub stub;
  private final LanguageOptions language = new LanguageOptions();

  private GoogleSql() {
    stub =
        ZetaSqlLocalServiceGrpc.newBlockingStub(new JniChannelProvider().newChannel())
            .withMaxInboundMessageSize(Integer.MAX_VALUE);
    language.enableMaximumLanguageFeatures();
    Set<LanguageFeature> features =
        new HashSet<>(language.serialize().getEnabledLanguageFeaturesList());
    features.add(LanguageFeature.FEATURE_V_1_3_ALLOW_DASHES_IN_TABLE_NAME);
    features.add(LanguageFeature.FEATURE_INTERVAL_TYPE);
    features.add(LanguageFeature.FEATURE_ENFORCE_MICROS_MODE_IN_INTERVAL_TYPE);
    features.add(LanguageFeature.FEATURE_RANGE_TYPE);
    features.add(LanguageFeature.FEATURE_V_1_4_LIKE_ANY_SOME_ALL_ARRAY);
    features.add(LanguageFeature.FEATURE_V_1_4_OPT_IN_NEW_BEHAVIOR_NOT_LIKE_ANY_SOME_ALL);
    features.remove(LanguageFeature.FEATURE_TIMESTAMP_NANOS);
    language.setEnabledLanguageFeatures(features);
    // Otherwise, QUALIFY needs a WHERE before it.
    language.enableReservableKeyword("QUALIFY");
    language.setProductMode(ProductMode.PRODUCT_EXTERNAL);
  }

  /** The native library takes a second or two to load. */
  static synchronized GoogleSql get() {
    if (instance == null) {
      instance = new GoogleSql();
    }
    return instance;
  }

  AnalyzerOptions options() {
    AnalyzerOptions options = new AnalyzerOptions();
    options.setLanguageOptions(language);
    options.setDefaultTimezone("UTC");
    options.setErrorMessageMode(ErrorMessageMode.ERROR_MESSAGE_ONE_LINE);
    // BigQuery bills only the columns that are read.
    options.setPruneUnusedColumns(true);
    return options;
  }

  /** Refers to the built-in functions by name, instead of sending their definitions each time. */
  private SimpleCatalogProto serialize(SimpleCatalog catalog, FileDescriptorSetsBuilder files) {
    SimpleCatalogProto.Builder proto = catalog.serialize(files).toBuilder();
    proto.getBuiltinFunctionOptionsBuilder().setLanguageOptions(language.serialize());
    return proto.build();
  }

  ResolvedQueryStmtProto analyze(String sql, AnalyzerOptions options, SimpleCatalog catalog) {
    FileDescriptorSetsBuilder files = new FileDescriptorSetsBuilder();
    AnalyzeRequest.Builder request =
        AnalyzeRequest.newBuilder()
            .setSqlStatement(sql)
            .setOptions(options.serialize(files))
            .setSimpleCatalog(serialize(catalog, files));
    request.getDescriptorPoolListBuilder().addDefinitionsBuilder().getBuiltinBuilder();
    return call(sql, () -> stub.analyze(request.build()))
        .getResolvedStatement()
        .getResolvedQueryStmtNode();
  }

  /** Prepares a query without its rows. This is the most expensive part of a small query. */
  EvaluateQueryRequest prepare(String sql, AnalyzerOptions options, SimpleCatalog catalog) {
    FileDescriptorSetsBuilder files = new FileDescriptorSetsBuilder();
    EvaluateQueryRequest.Builder request =
        EvaluateQueryRequest.newBuilder()
            .setSql(sql)
            .setOptions(options.serialize(files))
            .setSimpleCatalog(serialize(catalog, files));
    request.getDescriptorPoolListBuilder().addDefinitionsBuilder().getBuiltinBuilder();
    return request.build();
  }

  TableData evaluate(EvaluateQueryRequest query, Map<String, TableData> tables) {
    EvaluateQueryRequest.Builder request = query.toBuilder();
    tables.forEach((name, rows) ->
        request.putTableContent(name, TableContent.newBuilder().setTableData(rows).build()));
    return call(query.getSql(), () -> stub.evaluateQuery(request.build()))
        .getContent()
        .getTableData();
  }

  /** Converts text as CAST does. */
  ValueProto cast(String text, String type) {
    String sql = "SELECT CAST(%s AS %s)".formatted(TextNode.valueOf(text), type);
    return evaluate(prepare(sql, options(), new SimpleCatalog("none")), Map.of())
        .getRow(0)
        .getCell(0);
  }

  private static <T> T call(String sql, Supplier<T> call) {
    try {
      return callAgainIfDisconnected(call);
    } catch (StatusRuntimeException e) {
      String message = String.valueOf(e.getStatus().getDescription());
      // BigQuery's format for positions.
      message = message.replaceAll(" \\[at (\\d+:\\d+)\\]", " at [$1]");
      throw EngineErrors.explain(message, e.getStatus().getCode(), sql);
    }
  }

  /** The engine is behind a socket, and a broken connection says nothing about the query. */
  private static <T> T callAgainIfDisconnected(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
        throw e;
      }
      return call.get();
    }
  }
}
