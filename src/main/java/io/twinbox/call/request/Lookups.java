package io.twinbox.call.request;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * The results of the SQL queries (lookups) in one attempt of a call. Once the external service may
 * have acted on a request, a retry must send the same request. So the retry reuses the stored
 * results instead of querying again. See docs/adr/0008-lookups-in-calls.md.
 */
public final class Lookups {

  /** The database access of a call route. The default methods save nothing, for use in tests. */
  public interface Database {

    /** Runs the query in a transaction that is rolled back. */
    String query(ConnectionCallback<String> query);

    /** Returns the lookup results that earlier attempts of the call have stored, as JSON. */
    default String kept() {
      return "{}";
    }

    /** Stores lookup results. Throws if another attempt has stored different rows for a lookup. */
    default void keep(String lookups) {}

    default void release(Set<String> names) {}

    /** Records that one of the call's requests has succeeded, and that another request follows. */
    default void partlyDone() {}
  }

  /** One lookup's result: a hash of the statement's parameter values, and the rows as JSON. */
  @JsonIgnoreProperties("uses")
  record Lookup(String values, String rows) {}

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LOOKUP_CHANGED =
      "A lookup of the call has other values than in an earlier attempt, and finds other rows. The service may have acted on that attempt, so the call is not repeated. Look at the service, make the missing requests by hand, and run call-answer";

  private static final String KEY_CHANGED =
      "A request's idempotency key differs from that of an earlier attempt. The service may have acted on that attempt, so the call is not repeated. Look at the service, make the missing requests by hand, and run call-answer. Then build the key only from the event";

  private final Database database;
  private final Map<String, Lookup> used = new HashMap<>();
  private final Map<String, Lookup> notYetKept = new HashMap<>();
  private final Set<String> unconfirmed = new HashSet<>();
  private final Map<String, Integer> runs = new HashMap<>();
  private Map<String, Lookup> earlier;
  private boolean mayTakeOtherPath;

  Lookups(Database database) {
    this.database = database;
  }

  String read(String statement, String values, ConnectionCallback<String> query) {
    String name =
        statement + " " + (mayTakeOtherPath ? values : runs.merge(statement, 1, Integer::sum));
    if (!used.containsKey(name)) {
      Lookup kept = earlier().get(name);
      Lookup lookup =
          kept != null && kept.values.equals(values)
              ? kept
              : new Lookup(values, database.query(query));
      if (kept != null && !kept.rows.equals(lookup.rows)) {
        throw new RetryException(Retry.NEVER, LOOKUP_CHANGED);
      }
      used.put(name, lookup);
      notYetKept.put(name, lookup);
    }
    return used.get(name).rows;
  }

  /** Keeps a hash of a request's keys like a lookup's rows, and throws if a retry has others. */
  void requireSameKeys(String url, String body, String keys) {
    String request = "keys " + hash(url + (mayTakeOtherPath ? body : ""));
    String name = request + " " + runs.merge(request, 1, Integer::sum);
    Lookup current = new Lookup("", hash(keys));
    if (!earlier().getOrDefault(name, current).equals(current)) {
      throw new RetryException(Retry.NEVER, KEY_CHANGED);
    }
    notYetKept.put(name, current);
  }

  private static String hash(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
  }

  private Map<String, Lookup> earlier() {
    try {
      if (earlier == null) {
        earlier = JSON.readValue(database.kept(), new TypeReference<Map<String, Lookup>>() {});
      }
      return earlier;
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Notes that the route has sent a GET. On a retry, a different response may lead to different SQL
   * queries. So from now on, match saved query results by their parameters, not by their order.
   */
  void afterGet() {
    mayTakeOtherPath = true;
  }

  /**
   * Saves the results of new SQL lookups, so that a retry of the call uses the same values. This
   * must run before each request with side effects, and before the handler gets the response.
   */
  void keep() {
    if (!notYetKept.isEmpty()) {
      database.keep(JSON.valueToTree(notYetKept).toString());
      unconfirmed.addAll(notYetKept.keySet());
      notYetKept.clear();
    }
  }

  /**
   * Keeps the lookup results stored so far for all retries. The external service may have acted on
   * a request that was built from them, so a retry must send the same values.
   */
  void confirm() {
    unconfirmed.clear();
  }

  /**
   * Deletes the lookup results that a failed attempt has stored, so that the retry reads current
   * rows. Results are kept if the external service may have acted on a request built from them.
   */
  void release() {
    if (!unconfirmed.isEmpty()) {
      database.release(unconfirmed);
    }
  }
}
