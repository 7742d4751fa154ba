package io.twinbox.route;

import com.google.common.base.Throwables;
import io.twinbox.config.Secrets;
import io.twinbox.errors.Causes;
import java.io.IOException;
import java.sql.SQLException;
import org.apache.camel.AsyncCallback;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.ValidationException;
import org.apache.camel.component.jdbc.JdbcEndpoint;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.http.base.HttpOperationFailedException;
import org.apache.camel.processor.Enricher;
import org.apache.camel.processor.SendProcessor;
import org.apache.camel.support.processor.DelegateAsyncProcessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** A step of the handler, while it runs. */
final class GuardedStep extends DelegateAsyncProcessor {

  private final boolean inTransaction;
  private final boolean runsStatement;
  private final String sqlFile;

  /** Marks a failure with the step that it comes from. It passes the steps around that one, too. */
  private static final class FailedAt extends Exception {
    FailedAt(String step) {
      super(step, null, false, false);
    }
  }

  /**
   * @param sqlFile the name of the file with the step's statement, or null
   */
  GuardedStep(Processor step, boolean inTransaction, String sqlFile) {
    super(step);
    this.sqlFile = sqlFile;
    this.inTransaction = inTransaction;
    this.runsStatement =
        step instanceof Enricher enrich
                && enrich.getExpression().toString().matches("(?s)(sql|jdbc):.*")
            || step instanceof SendProcessor send
                && (send.getEndpoint() instanceof SqlEndpoint
                    || send.getEndpoint() instanceof JdbcEndpoint);
  }

  @Override
  public boolean process(Exchange exchange, AsyncCallback callback) {
    if (inTransaction && !TransactionSynchronizationManager.isActualTransactionActive()) {
      exchange.setException(
          new IllegalStateException(
              "This step was reached outside the message's transaction. Only the route apply may call the handler, and no step may continue on another thread."));
      return done(exchange, callback, true);
    }
    // Libraries look there for the classes of the project's jars.
    ClassLoader before =
        ClassUtils.overrideThreadContextClassLoader(
            exchange.getContext().getApplicationContextClassLoader());
    try {
      return super.process(exchange, synchronously -> done(exchange, callback, synchronously));
    } finally {
      ClassUtils.overrideThreadContextClassLoader(before);
    }
  }

  private boolean done(Exchange exchange, AsyncCallback callback, boolean synchronously) {
    if (exchange.isRollbackOnly() || exchange.isRollbackOnlyLast()) {
      // Camel would roll back without an error, and the message would be acknowledged.
      exchange.setRollbackOnly(false);
      exchange.setRollbackOnlyLast(false);
      if (exchange.getException() == null) {
        exchange.setException(new IllegalStateException("The step marks the message for rollback"));
      }
    }
    if (exchange.getException() instanceof InterruptedException interrupted) {
      // Camel would also leave out the steps that store the message.
      exchange.getExchangeExtension().setInterrupted(false);
      exchange.setException(new IllegalStateException("The step was interrupted", interrupted));
    }
    if (exchange.isRouteStop() && TransactionSynchronizationManager.isSynchronizationActive()) {
      // `stop` ends the handler. The route consume still has to handle a failed commit.
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
              exchange.setRouteStop(false);
            }
          });
    }
    if (exchange.getException() != null) {
      hideSecrets(exchange);
      String step = failedStep(exchange);
      if (step != null) {
        exchange.setProperty(Causes.FAILED_STEP, step);
      }
      if (runsStatement && TransactionSynchronizationManager.isSynchronizationActive()) {
        refuseCommit(exchange.getException());
      }
    }
    callback.done(synchronously);
    return synchronously;
  }

  /** Camel quotes a condition, an expression or a URL with the values of its settings. */
  private static void hideSecrets(Exchange exchange) {
    Throwable failure = Throwables.getRootCause(exchange.getException());
    // Their types decide about retries, and their descriptions leave out URLs and values.
    if (failure instanceof HttpOperationFailedException
        || failure instanceof IOException
        || failure instanceof SQLException) {
      return;
    }
    String problem = Causes.describe(exchange.getException());
    String hidden = Secrets.of(exchange.getContext()).values.hide(problem);
    if (!hidden.equals(problem)) {
      exchange.setException(
          failure instanceof ValidationException
              ? new ValidationException(exchange, hidden)
              : new IllegalArgumentException(hidden));
    }
  }

  private String failedStep(Exchange exchange) {
    Throwable failure = Throwables.getRootCause(exchange.getException());
    for (Throwable mark : failure.getSuppressed()) {
      if (mark instanceof FailedAt) {
        return mark.getMessage();
      }
    }
    String line = exchange.getExchangeExtension().getHistoryNodeSource();
    if (line == null) {
      return null;
    }
    String step = sqlFile == null ? line : sqlFile + " in " + line;
    failure.addSuppressed(new FailedAt(step));
    return step;
  }

  /** The handler may catch a statement's error, but its message is rolled back all the same. */
  private static void refuseCommit(Exception failure) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            throw new IllegalStateException(
                "A statement failed and the handler caught its error, so the message is rolled back",
                failure);
          }
        });
  }
}
