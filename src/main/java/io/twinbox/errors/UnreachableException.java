package io.twinbox.errors;

/**
 * Thrown when a command cannot reach a database. The original exception is not attached as the
 * cause, because it would trigger misleading advice about SPRING_DATASOURCE_URL.
 */
public final class UnreachableException extends RuntimeException {

  public UnreachableException(String message) {
    super(message);
  }
}
