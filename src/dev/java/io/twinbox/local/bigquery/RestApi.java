package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.zetasql.LocalService.TableData;
import com.google.zetasql.Type;
import com.google.zetasql.Value;
import com.google.zetasql.ZetaSQLValue.ValueProto;
import io.twinbox.local.bigquery.FaultPoints.Call;
import io.twinbox.produce.query.SingleSelectCheck;
import java.math.BigDecimal;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.web.util.UriComponentsBuilder;

/** The calls of BigQuery's REST API that Google's client makes for queries. */
final class RestApi {
  private static final String LOCATION = "EU";

  /** BigQuery ends a page here, however many rows were asked for. */
  private static final long PAGE_BYTES = 10_000_000;

  private static final Pattern STATEMENT =
      Pattern.compile("(?:\\s|--.*|/\\*(?s:.*?)\\*/)*(\\w+)\\s*(\\w*)");

  private record Job(
      String id,
      long created,
      ObjectNode configuration,
      Query query,
      CompletableFuture<List<TableData.Row>> rows) {

    /** Waits for the result. Returns null after a timeout. */
    List<TableData.Row> await(long millis) {
      try {
        return rows.get(millis, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        return null;
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof ApiError error
            ? error
            : new ApiError(400, "resourcesExceeded", e.getCause().toString());
      }
    }
  }

  private final String project;
  private final Supplier<Map<String, Table>> tables;
  private final FaultPoints faults;
  private final Executor threads;
  private final Map<String, Job> jobs = new ConcurrentHashMap<>();

  RestApi(
      String project, Supplier<Map<String, Table>> tables, FaultPoints faults, Executor threads) {
    this.project = project;
    this.tables = tables;
    this.faults = faults;
    this.threads = threads;
  }

  static Call callOf(String method, String path) {
    boolean post = method.equals("POST");
    if (path.matches(".*/jobs/[^/]+/cancel.*")) {
      return Call.CANCEL_JOB;
    }
    if (path.contains("/jobs")) {
      return post ? Call.INSERT_JOB : Call.GET_JOB;
    }
    if (path.contains("/queries")) {
      return post ? Call.QUERY : Call.QUERY_RESULTS;
    }
    return Call.TABLE_DATA;
  }

  JsonNode answer(Call call, String uri, JsonNode request) {
    var parsed = UriComponentsBuilder.fromUriString(uri).build();
    List<String> path = parsed.getPathSegments();
    Map<String, String> parameters = parsed.getQueryParams().toSingleValueMap();
    String id = path.get(path.size() - 1);
    return switch (call) {
      case INSERT_JOB -> insert(request);
      case GET_JOB -> resource(job(id));
      case CANCEL_JOB -> {
        Job job = job(path.get(path.size() - 2));
        job.rows.completeExceptionally(new ApiError(499, "stopped", "Job execution was cancelled"));
        yield json().set("job", resource(job));
      }
      case QUERY -> {
        ObjectNode configuration = json();
        configuration.set("query", request);
        yield results(start(UUID.randomUUID().toString(), configuration), Map.of());
      }
      case QUERY_RESULTS -> results(job(id), parameters);
      // The anonymous table of a job is named after its id: .../tables/{table}/data
      case TABLE_DATA -> {
        Job job = job(path.get(path.size() - 2));
        ObjectNode page = page(json(), job, job.await(0), parameters);
        faults.chargeRows(page.path("rows").size());
        yield page;
      }
    };
  }

  private static ObjectNode json() {
    return LocalBigQuery.JSON.createObjectNode();
  }

  private Job job(String id) {
    Job job = jobs.get(id);
    if (job == null) {
      throw ApiError.notFound("Job " + project + ":" + id);
    }
    return job;
  }

  private JsonNode insert(JsonNode request) {
    ObjectNode configuration = (ObjectNode) request.path("configuration");
    String id = request.path("jobReference").path("jobId").asText(UUID.randomUUID().toString());
    return configuration.path("dryRun").asBoolean()
        ? dryRun(configuration)
        : resource(start(id, configuration));
  }

  private ObjectNode dryRun(ObjectNode configuration) {
    ObjectNode job = json();
    job.set("configuration", configuration);
    job.putObject("jobReference").put("projectId", project).put("location", LOCATION);
    job.putObject("status").put("state", "DONE");
    ObjectNode statistics = job.putObject("statistics").put("creationTime", "0");
    ObjectNode details = statistics.putObject("query");
    String sql = configuration.path("query").path("query").asText();
    Matcher statement = STATEMENT.matcher(sql);
    String first = statement.lookingAt() ? statement.group(1).toUpperCase(Locale.ROOT) : "";
    if (!first.matches("INSERT|UPDATE|DELETE|MERGE|CREATE|DROP|ALTER")
        && SingleSelectCheck.in("", sql).isPresent()) {
      first = "SCRIPT";
    }
    switch (first) {
      case "INSERT", "UPDATE", "DELETE", "MERGE", "SCRIPT" -> details.put("statementType", first);
      case "CREATE", "DROP", "ALTER" ->
          details.put("statementType", first + "_" + statement.group(2).toUpperCase(Locale.ROOT));
      default -> {
        Query query = query(configuration);
        details.put("statementType", "SELECT");
        if (!faults.bytesHidden) {
          details.put("totalBytesProcessed", Long.toString(query.bytesProcessed));
        }
        details.set("schema", schema(query));
        for (Table table : query.referencedTables) {
          ObjectNode name = details.withArray("referencedTables").addObject();
          name.put("projectId", project).put("datasetId", table.dataset).put("tableId", table.name);
        }
      }
    }
    return job;
  }

  private Query query(ObjectNode configuration) {
    JsonNode query = configuration.path("query");
    return new Query(query.path("query").asText(), query.path("queryParameters"), tables.get());
  }

  private Job start(String id, ObjectNode configuration) {
    Query query = query(configuration);
    long limit = configuration.path("query").path("maximumBytesBilled").asLong(Long.MAX_VALUE);
    long timeoutMillis = configuration.path("jobTimeoutMs").asLong(Long.MAX_VALUE);
    ApiError error = faults.takeJobError();
    Job job =
        new Job(
            id,
            System.currentTimeMillis(),
            configuration,
            query,
            CompletableFuture.supplyAsync(
                () -> {
                  if (error != null) {
                    throw error;
                  }
                  if (query.bytesBilled() > limit) {
                    throw new ApiError(
                        400,
                        "bytesBilledLimitExceeded",
                        "Query exceeded limit for bytes billed: %d. %d or higher required."
                            .formatted(limit, query.bytesBilled()));
                  }
                  long started = System.nanoTime();
                  while (System.nanoTime() - started < faults.queryDuration.toNanos()) {
                    if ((System.nanoTime() - started) / 1_000_000 > timeoutMillis) {
                      throw new ApiError(
                          499, "stopped", "Job execution was cancelled: Job timed out");
                    }
                    LockSupport.parkNanos(5_000_000);
                  }
                  return faults.rowsHidden ? List.of() : query.run();
                },
                threads));
    if (jobs.putIfAbsent(id, job) != null) {
      throw new ApiError(
          409, "duplicate", "Already Exists: Job " + project + ":" + LOCATION + "." + id);
    }
    return job;
  }

  private ObjectNode resource(Job job) {
    ObjectNode json = json();
    reference(json, job);
    ObjectNode configuration = job.configuration.deepCopy();
    configuration
        .withObject("/query/destinationTable")
        .put("projectId", project)
        .put("datasetId", "anonymous")
        .put("tableId", job.id);
    json.set("configuration", configuration);
    boolean done = job.rows.isDone();
    ObjectNode status = json.putObject("status").put("state", done ? "DONE" : "RUNNING");
    ObjectNode statistics =
        json.putObject("statistics").put("creationTime", Long.toString(job.created));
    ObjectNode details = statistics.putObject("query").put("statementType", "SELECT");
    if (done) {
      try {
        job.await(0);
        if (!faults.bytesHidden) {
          details.put("totalBytesProcessed", Long.toString(job.query.bytesProcessed));
          details.put("totalBytesBilled", Long.toString(job.query.bytesBilled()));
        }
      } catch (ApiError e) {
        status.putPOJO("errorResult", e.toJson()).putArray("errors").addPOJO(e.toJson());
      }
    }
    return json;
  }

  private void reference(ObjectNode json, Job job) {
    json.putObject("jobReference")
        .put("projectId", project)
        .put("jobId", job.id)
        .put("location", LOCATION);
  }

  private ObjectNode results(Job job, Map<String, String> parameters) {
    List<TableData.Row> rows =
        job.await(Long.parseLong(parameters.getOrDefault("timeoutMs", "10000")));
    ObjectNode json = json();
    reference(json, job);
    json.put("jobComplete", rows != null);
    return rows == null ? json : page(json, job, rows, parameters);
  }

  /** A page token is the index of the page's first row. */
  private ObjectNode page(
      ObjectNode json, Job job, List<TableData.Row> rows, Map<String, String> parameters) {
    json.set("schema", schema(job.query));
    json.put("totalRows", Integer.toString(rows.size()));
    int from =
        Integer.parseInt(
            parameters.getOrDefault("pageToken", parameters.getOrDefault("startIndex", "0")));
    long asked = Long.parseLong(parameters.getOrDefault("maxResults", "100000"));
    int to = (int) Math.min(rows.size(), from + Math.min(asked, faults.pageRows));
    boolean int64 = Boolean.parseBoolean(parameters.get("formatOptions.useInt64Timestamp"));
    List<Type> types = List.copyOf(job.query.columns.values());
    ArrayNode page = json.putArray("rows");
    long bytes = 0;
    for (TableData.Row row : rows.subList(from, to)) {
      bytes += row.getSerializedSize();
      if (bytes > PAGE_BYTES && !page.isEmpty()) {
        to = from + page.size();
        break;
      }
      ArrayNode cells = page.addObject().putArray("f");
      for (int i = 0; i < types.size(); i++) {
        cells.addObject().put("v", faults.returned(text(types.get(i), row.getCell(i), int64)));
      }
    }
    if (to < rows.size() && asked > 0) {
      json.put("pageToken", Integer.toString(to));
    }
    return json;
  }

  private static ObjectNode schema(Query query) {
    ObjectNode schema = json();
    ArrayNode fields = schema.putArray("fields");
    query.columns.forEach((name, type) -> {
      Type element = type.isArray() ? type.asArray().getElementType() : type;
      String typeName = element.getKind().name().replace("TYPE_", "");
      ObjectNode field = fields.addObject().put("name", name);
      field.put("mode", type.isArray() ? "REPEATED" : "NULLABLE");
      field.put(
          "type",
          switch (typeName) {
            case "INT64" -> "INTEGER";
            case "DOUBLE" -> "FLOAT";
            case "BOOL" -> "BOOLEAN";
            case "STRUCT" -> "RECORD";
            default -> typeName;
          });
      if (element.isStruct()) {
        field.putArray("fields");
      }
    });
    return schema;
  }

  private static String text(Type type, ValueProto proto, boolean int64Timestamps) {
    Value value = Value.deserialize(type, proto);
    if (value.isNull()) {
      return null;
    }
    return switch (type.getKind()) {
      case TYPE_STRING -> value.getStringValue();
      case TYPE_BYTES -> Base64.getEncoder().encodeToString(value.getBytesValue().toByteArray());
      case TYPE_INT64 -> Long.toString(value.getInt64Value());
      case TYPE_BOOL -> Boolean.toString(value.getBoolValue());
      case TYPE_DOUBLE -> Double.toString(value.getDoubleValue());
      case TYPE_NUMERIC -> value.getNumericValue().toPlainString();
      case TYPE_BIGNUMERIC -> value.getBigNumericValue().toPlainString();
      case TYPE_DATE -> value.getLocalDateValue().toString();
      case TYPE_TIME -> DateTimeFormatter.ISO_LOCAL_TIME.format(value.getLocalTimeValue());
      case TYPE_DATETIME ->
          DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(value.getLocalDateTimeValue());
      case TYPE_TIMESTAMP -> {
        long micros = value.getTimestampUnixMicros();
        yield int64Timestamps
            ? Long.toString(micros)
            : BigDecimal.valueOf(micros, 6).toPlainString();
      }
      default ->
          throw ApiError.invalidQuery(
              "The local BigQuery cannot return a column of the type " + type);
    };
  }
}
