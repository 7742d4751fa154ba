package io.twinbox.call;

import com.google.common.hash.Hashing;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.RouteSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * A fingerprint of what builds a call's requests: {@code call.camel.yaml}, and Twinbox's own rules.
 * A call that may have had an effect is repeated only with the fingerprint that began it. It covers
 * all steps, because any of them could change the idempotency key.
 *
 * @param hash the hash of the steps and of {@link #REQUEST_RULES}. Databases store it, so a change
 *     to its calculation leaves every open call to an operator
 * @param files the hash of the call's templates, other routes and jars, or null if it has none
 */
record RouteVersion(String hash, String files) {

  /**
   * Raise this in a release that may build a different request from the same route. Neither that
   * release nor an older one then repeats the other's open calls, as each finds another hash.
   */
  private static final int REQUEST_RULES = 3;

  private static final Set<String> DOCUMENTATION = Set.of("id", "description", "note");

  static RouteVersion of(ConsumerFolder folder) {
    return of(folder.callRoutes(), folder.callFiles());
  }

  /** Computes the fingerprint. The first of the routes must be {@code call.camel.yaml}. */
  static RouteVersion of(List<RouteSource> routes, List<Path> files) {
    List<String> steps = routes.stream().map(RouteVersion::stepsOf).toList();
    List<String> others =
        Stream.concat(steps.stream().skip(1), files.stream().map(RouteVersion::content)).toList();
    return new RouteVersion(
        hash(REQUEST_RULES + steps.get(0)), others.isEmpty() ? null : hash(others.toString()));
  }

  /** Returns a file's routes as text, without comments and descriptions. */
  static String stepsOf(RouteSource file) {
    return String.valueOf(steps(file.yaml()));
  }

  private static String hash(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString().substring(0, 16);
  }

  /** Returns the content to hash. A jar's dates are left out, because a rebuild changes them. */
  private static String content(Path file) {
    try {
      if (!file.toString().endsWith(".jar")) {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
      }
      try (ZipFile jar = new ZipFile(file.toFile())) {
        return jar.stream()
            .filter(entry -> !entry.getName().matches("META-INF/(MANIFEST\\.MF|maven/.*)"))
            .map(entry -> entry.getName() + " " + entry.getCrc())
            .sorted()
            .toList()
            .toString();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Object steps(Object node) {
    if (node instanceof Map<?, ?> mapping) {
      Map<String, Object> options = new TreeMap<>();
      // The YAML keys id, description and note only document a step, so they are not hashed. Inside
      // `parameters` they are kept, because there they become part of the request's URL.
      mapping.forEach((name, value) ->
          options.put(String.valueOf(name), "parameters".equals(name) ? value : steps(value)));
      options.keySet().removeAll(DOCUMENTATION);
      return options;
    }
    return node instanceof List<?> list ? list.stream().map(RouteVersion::steps).toList() : node;
  }
}
