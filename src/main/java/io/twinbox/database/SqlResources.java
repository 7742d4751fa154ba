package io.twinbox.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Reads statements of {@code sql/} for the few places where Java runs one. */
public final class SqlResources {

  private SqlResources() {}

  /** Returns the names of the files that match a location such as {@code classpath:sql/*.sql}. */
  public static List<String> names(String pattern) {
    try {
      return Stream.of(new PathMatchingResourcePatternResolver().getResources(pattern))
          .map(Resource::getFilename)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param path path on the classpath, for example {@code sql/consume/insert-inbox-keys.sql}
   */
  public static String read(String path) {
    try {
      return new ClassPathResource(path).getContentAsString(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("The statement " + path + " is not on the classpath", e);
    }
  }
}
