package io.twinbox.assumptions;

import com.google.cloud.bigquery.BigQueryException;
import io.twinbox.errors.Causes;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Checks what Twinbox assumes about BigQuery and Pub/Sub. See
 * docs/cloud-run.md#check-twinboxs-assumptions.
 */
public final class GoogleAssumptions {

  /** How many rows to read, how long to wait for messages and pings, and how long to hold one. */
  record Limits(int rows, Duration delivery, Duration ping, Duration lease) {}

  /** Google's client closes a stream 15 seconds after an unanswered ping. */
  private static final Limits REAL =
      new Limits(300_000, Duration.ofMinutes(2), Duration.ofSeconds(15), Duration.ofMinutes(70));

  private final Options options;
  private final Limits limits;
  private final PrintStream out;
  private volatile boolean ok = true;

  GoogleAssumptions(Options options, Limits limits, PrintStream out) {
    this.options = options;
    this.limits = limits;
    this.out = out;
  }

  public static void main(String[] arguments) {
    try {
      Options options = Options.parse(System.getenv(), arguments);
      System.exit(new GoogleAssumptions(options, REAL, System.out).run());
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + " See docs/cloud-run.md#check-twinboxs-assumptions.");
      System.exit(2);
    }
  }

  /** Prints a verdict for each assumption, and returns the exit code. */
  int run() {
    out.printf("Checking the project %s on %s.%n", options.project(), options.target());
    BigQueryChecks bigQuery = new BigQueryChecks(options, limits.rows());
    check("1", "Pages that are read in parallel have each row once, in order", bigQuery::pages);
    check(
        "2",
        "A subscription's properties arrive with its first messages",
        pubSub(PubSubChecks::properties));
    check(
        "3",
        "A key's messages return in order after a nack or a closed stream",
        pubSub(PubSubChecks::order));
    check(
        "4", "An oversized request gets INVALID_ARGUMENT", pubSub(PubSubChecks::oversizedRequest));
    check("5a", "An empty result has totalRows", bigQuery::emptyResult);
    check("5b", "A cached result has totalBytesBilled", bigQuery::cachedResult);
    check("6a", "Pub/Sub answers a subscriber's ping", pubSub(PubSubChecks::ping));
    check(
        "6b",
        "A lease can last for more than an hour",
        options.slow()
            ? pubSub(PubSubChecks::lease)
            : () -> Verdict.notTried("Add --slow to try it."));
    return ok ? 0 : 1;
  }

  private void check(String number, String assumption, Callable<Verdict> check) {
    if (!number.startsWith(options.only())) {
      return;
    }
    Verdict verdict;
    try {
      verdict = check.call();
    } catch (BigQueryException e) {
      verdict = Verdict.error(e.getMessage());
    } catch (Exception e) {
      verdict = Verdict.error(Causes.describe(e));
    }
    out.printf(
        "%-2s  %-9s  %s%n%15s%s%n", number, verdict.word(), assumption, "", verdict.detail());
    if (!verdict.ok()) {
      ok = false;
    }
  }

  private Callable<Verdict> pubSub(Function<PubSubChecks, Verdict> check) {
    return () -> {
      try (TemporaryTopic topic = new TemporaryTopic(options, limits, this::leftBehind)) {
        topic.create();
        return check.apply(new PubSubChecks(topic, limits));
      }
    };
  }

  private void leftBehind(String resource, Exception cause) {
    out.printf(
        "Could not delete %s. If it exists, delete it by hand. %s%n",
        resource, Causes.describe(cause));
    ok = false;
  }
}
