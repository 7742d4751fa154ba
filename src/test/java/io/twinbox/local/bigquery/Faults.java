package io.twinbox.local.bigquery;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Makes the local BigQuery fail in the ways that the real one does. */
public final class Faults extends FaultPoints {
  /** BigQuery's quota for tabledata.list. */
  private static final int ROWS_PER_SECOND = 150_000;

  private static final ApiError NONE = new ApiError(200, "none", "");
  static final ApiError CUT = new ApiError(200, "cut", "");

  private final Map<Call, Queue<ApiError>> next = new EnumMap<>(Call.class);
  private final Map<Call, AtomicLong> calls = new EnumMap<>(Call.class);
  private final Queue<ApiError> jobErrors = new ConcurrentLinkedQueue<>();
  private int rowsPerSecond = ROWS_PER_SECOND;
  private long quotaUsedUntil = System.nanoTime();
  private final Map<String, String> replacements = new ConcurrentHashMap<>();
  private volatile Consumer<JsonNode> edit = response -> {};

  Faults() {
    for (Call call : Call.values()) {
      next.put(call, new ConcurrentLinkedQueue<>());
      calls.put(call, new AtomicLong());
    }
  }

  /**
   * Fails the next calls of a kind.
   *
   * @param status the HTTP status, such as 503
   * @param reason Google's reason, such as backendError
   */
  public void fail(Call call, int times, int status, String reason) {
    add(call, times, new ApiError(status, reason, message(reason)));
  }

  /** Lets the next calls of a kind succeed, before faults that are added later. */
  public void answer(Call call, int times) {
    add(call, times, NONE);
  }

  /** Executes the next calls of a kind, but closes the connection in the middle of the response. */
  public void cutConnection(Call call, int times) {
    add(call, times, CUT);
  }

  private void add(Call call, int times, ApiError error) {
    for (int i = 0; i < times; i++) {
      next.get(call).add(error);
    }
  }

  /** Accepts the next jobs, but lets them fail. */
  public void failJobs(int times, int status, String reason) {
    for (int i = 0; i < times; i++) {
      jobErrors.add(new ApiError(status, reason, message(reason)));
    }
  }

  /** Google's client recognizes some errors by their text. */
  private static String message(String reason) {
    return switch (reason) {
      case "rateLimitExceeded" -> "Exceeded rate limits: too many api requests per user per method";
      case "notFound" -> "Not found: Job";
      case "responseTooLarge" ->
          "Response too large to return. Consider specifying a destination table in your job"
              + " configuration.";
      case "accessDenied" -> "Access Denied: Project: User does not have permission.";
      default -> "Error encountered during execution: " + reason;
    };
  }

  /** Makes each query take at least this long, unless the faults are cleared first. */
  public void queryDuration(Duration atLeast) {
    queryDuration = atLeast;
  }

  /** Returns a value in place of another, such as one that is too large for the SQL engine. */
  public void replace(String value, String replacement) {
    replacements.put(value, replacement);
  }

  @Override
  String returned(String value) {
    return value == null ? null : replacements.getOrDefault(value, value);
  }

  /** Changes each successful response before it is sent. */
  public void editResponses(Consumer<JsonNode> edit) {
    this.edit = edit;
  }

  @Override
  JsonNode edited(JsonNode response) {
    edit.accept(response);
    return response;
  }

  /** Limits the rows of a page. */
  public void pageRows(int atMost) {
    pageRows = atMost;
  }

  /** Lowers the quota, as if other readers in the project used the rest. */
  public synchronized void rowsPerSecond(int atMost) {
    rowsPerSecond = atMost;
    quotaUsedUntil = System.nanoTime();
  }

  /**
   * Acts as if the tables had row-level security: what queries process and bill is left out, and an
   * account that no policy names gets no rows, and no error.
   */
  public void rowLevelSecurity(boolean granted) {
    bytesHidden = true;
    rowsHidden = !granted;
  }

  /** Ends all faults. */
  public void clear() {
    bytesHidden = false;
    rowsHidden = false;
    next.values().forEach(Queue::clear);
    jobErrors.clear();
    replacements.clear();
    edit = response -> {};
    queryDuration = Duration.ZERO;
    pageRows = Integer.MAX_VALUE;
    rowsPerSecond(ROWS_PER_SECOND);
  }

  /** How many calls of a kind were made, including failed ones. */
  public long calls(Call call) {
    return calls.get(call).get();
  }

  /** Counts a call. */
  @Override
  boolean take(Call call) {
    calls.get(call).incrementAndGet();
    ApiError error = next.get(call).poll();
    if (error != null && error.status != 200) {
      throw error;
    }
    return error == CUT;
  }

  /** Rejects a page if earlier ones have used up the quota of the next second. */
  @Override
  synchronized void chargeRows(int rows) {
    long now = System.nanoTime();
    long ahead = Math.max(0, quotaUsedUntil - now);
    if (ahead > 1_000_000_000L) {
      throw new ApiError(
          403,
          "rateLimitExceeded",
          "Exceeded rate limits: Your project exceeded quota for tabledata.list rows per second per"
              + " project.");
    }
    quotaUsedUntil = now + ahead + rows * 1_000_000_000L / rowsPerSecond;
  }

  @Override
  ApiError takeJobError() {
    return jobErrors.poll();
  }
}
