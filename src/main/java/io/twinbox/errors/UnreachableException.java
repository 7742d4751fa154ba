package io.twinbox.errors;

/**
 * A command cannot reach a database. It has no cause, because that would bring advice about
 * SPRING_DATASOURCE_URL.
 */
public final class UnreachableException extends RuntimeException {

  public UnreachableException(String message) {
    super(message);
  }
}
