package io.twinbox.testing;

import java.io.IOException;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * In CI, fails a test that docs/guarantees.md lists if an assumption would skip it, for example
 * because a program is missing. JUnit registers this extension automatically.
 */
public final class GuaranteesAreNotSkipped implements AfterEachCallback, AfterAllCallback {

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    failIfSkipped(context, context.getRequiredTestMethod());
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    for (Class<?> type = context.getRequiredTestClass();
        type != null;
        type = type.getSuperclass()) {
      for (Method method : type.getDeclaredMethods()) {
        failIfSkipped(context, method);
      }
    }
  }

  private static void failIfSkipped(ExtensionContext context, Method method) throws IOException {
    if ("true".equals(System.getenv("CI"))
        && context.getExecutionException().orElse(null) instanceof TestAbortedException skipped) {
      String test = method.getDeclaringClass().getSimpleName() + "." + method.getName();
      if (Guarantees.rows().stream().anyMatch(row -> row.tests().contains(test))) {
        throw new AssertionError(
            "CI must run %s, because it shows a guarantee: %s"
                .formatted(test, skipped.getMessage()));
      }
    }
  }
}
