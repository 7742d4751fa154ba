package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.testing.Guarantees;
import io.twinbox.testing.GuaranteesAreNotSkipped;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.platform.commons.annotation.Testable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks that CI runs a test for each documented guarantee. Tests that a JUnit assumption skips are
 * caught by {@link GuaranteesAreNotSkipped}.
 */
class GuaranteesTest {

  private static final Path SOURCES = Path.of("src/test/java");

  @Test
  void everyGuaranteeNamesATestThatCiRuns() throws IOException {
    List<Class<?>> classes = testClasses();

    assertThat(Guarantees.rows())
        .isNotEmpty()
        .filteredOn(row ->
            row.tests().stream()
                .noneMatch(test -> classes.stream().anyMatch(type -> runsInCi(type, test))))
        .as("guarantees without a test that mvn -Pci verify runs")
        .isEmpty();
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "CI", matches = "true")
  void theLocalBigQueryIsAvailableInCiSoThatItsTestsAreNotSkipped() {
    assertThat(LocalBigQuery.MISSING).isNull();
  }

  private static boolean runsInCi(Class<?> type, String test) {
    return !Modifier.isAbstract(type.getModifiers())
        && Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
            .filter(method -> test.equals(name(method)) && isAnnotated(method, Testable.class))
            .anyMatch(method -> !mayBeLeftOut(method) && !mayBeLeftOut(type));
  }

  private static String name(Method method) {
    return method.getDeclaringClass().getSimpleName() + "." + method.getName();
  }

  /**
   * Returns whether CI may skip the test class or method. Inherited tags count, but JUnit does not
   * inherit {@code @Disabled} or conditions such as {@code @EnabledOnOs}.
   */
  private static boolean mayBeLeftOut(AnnotatedElement element) {
    return findRepeatableAnnotations(element, Tag.class).stream()
            .anyMatch(tag -> tag.value().equals("long"))
        || Stream.of(element.getAnnotations())
            .anyMatch(annotation ->
                annotation.annotationType().getSimpleName().matches("(Dis|En)abled.*"));
  }

  private static List<Class<?>> testClasses() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files
          .map(file -> SOURCES.relativize(file).toString().replace(File.separatorChar, '.'))
          .filter(name -> name.endsWith("Test.java") || name.endsWith("IT.java"))
          .<Class<?>>map(
              name -> ClassUtils.resolveClassName(name.replaceFirst("\\.java$", ""), null))
          .toList();
    }
  }
}
