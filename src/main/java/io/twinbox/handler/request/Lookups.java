package io.twinbox.handler.request;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * The rows that one attempt of a call reads. They are kept for later attempts while a request that
 * may have taken effect depends on them. docs/adr/0008-lookups-in-calls.md has the reasons.
 */
public final class Lookups {

  /** The consumer's tables, and the record of the call. A test has no such record. */
  public interface Database {

    /** Runs the query in a transaction that is rolled back. */
    String query(ConnectionCallback<String> query);

    /** Returns the lookups that earlier attempts have kept, as JSON. */
    default String kept() {
      return "{}";
    }

    /** Throws if another attempt has kept other rows for one of these. */
    default void keep(String lookups) {}

    default void release(Set<String> names) {}

    /** Records that a request has succeeded, and that another one follows. */
    default void partlyDone() {}
  }

  /**
   * @param values a hash of the statement's parameters
   */
  @JsonIgnoreProperties("uses")
  record Lookup(String values, String rows) {}

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LOOKUP_CHANGED =
      "A lookup of the call has other values than in an earlier attempt, and finds other rows. That"
          + " attempt may have taken effect, so the call is not repeated. Look at the service, make the missing requests by hand, and run call-answer";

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
   * Each attempt may get another response to a GET, such as a shorter list. From then on, only its
   * values tell which lookup of an earlier attempt is the same.
   */
  void afterGet() {
    mayTakeOtherPath = true;
  }

  /** Runs before a request that may change something, and before the handler gets a response. */
  void keep() {
    if (!notYetKept.isEmpty()) {
      database.keep(JSON.valueToTree(notYetKept).toString());
      unconfirmed.addAll(notYetKept.keySet());
      notYetKept.clear();
    }
  }

  /** Notes that a request may have taken effect, so the rows before it have to stay. */
  void confirm() {
    unconfirmed.clear();
  }

  /** After a failure, lets the next attempt read again what no such request depends on. */
  void release() {
    if (!unconfirmed.isEmpty()) {
      database.release(unconfirmed);
    }
  }
}
