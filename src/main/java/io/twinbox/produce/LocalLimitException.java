package io.twinbox.produce;

/** Thrown if the local BigQuery stand-in does not support a query, which may still be valid. */
public final class LocalLimitException extends IllegalStateException {

  /** The prefix of the error messages that the BigQuery stand-in gives for unsupported SQL. */
  public static final String START = "The local BigQuery ";

  private static final long serialVersionUID = 1L;

  public LocalLimitException(String message) {
    super(message);
  }
}
