package io.twinbox.local.bigquery;

import java.util.Arrays;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Skips tests that start a {@link TestBigQuery}, and classes that have one in a field, if its query
 * engine is unavailable on this machine. JUnit detects this extension automatically.
 */
public final class SkipWithoutEngine implements ExecutionCondition, TestExecutionExceptionHandler {

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    Assumptions.assumeFalse(
        LocalBigQuery.MISSING != null && LocalBigQuery.MISSING.equals(failure.getMessage()),
        LocalBigQuery.MISSING);
    throw failure;
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return hasBigQuery(context.getTestClass().orElse(null)) && LocalBigQuery.MISSING != null
        ? ConditionEvaluationResult.disabled(LocalBigQuery.MISSING)
        : ConditionEvaluationResult.enabled(null);
  }

  private static boolean hasBigQuery(Class<?> test) {
    return test != null
        && (Arrays.stream(test.getDeclaredFields())
                .anyMatch(field -> field.getType() == TestBigQuery.class)
            || hasBigQuery(test.getSuperclass()));
  }
}
