package io.twinbox.local.bigquery;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The local BigQuery, with the faults that tests need. */
public final class TestBigQuery extends LocalBigQuery {

  private final Faults injected;

  private TestBigQuery(String project, Faults faults) throws IOException {
    super(project, faults);
    injected = faults;
  }

  public static TestBigQuery start(String project) {
    if (MISSING != null) {
      throw new UnsupportedOperationException(MISSING);
    }
    try {
      return new TestBigQuery(project, new Faults());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Faults faults() {
    return injected;
  }

  public void dropTable(String dataset, String table) {
    tables.remove(dataset + "." + table);
  }
}
