package io.twinbox.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.jar.JarFile;
import org.apache.camel.CamelContext;
import org.apache.camel.CatalogCamelContext;
import org.apache.camel.spi.OnCamelContextStopped;
import org.apache.camel.support.LifecycleStrategySupport;
import org.apache.camel.util.IOHelper;

final class Jars {

  static final String PAGE = "docs/add-jars.md";

  private Jars() {}

  /** Adds the jars to Camel's class path. Twinbox's own classes and resources take precedence. */
  static void addTo(CamelContext camel, Path dir) {
    List<URL> jars = new ArrayList<>();
    for (Path jar : Folders.jars(dir)) {
      try {
        // Open the jar to detect corruption, because the class loader would silently skip it.
        new JarFile(jar.toFile()).close();
        jars.add(jar.toUri().toURL());
      } catch (IOException e) {
        throw new StartupException(
            jar, 1, "this file cannot be read as a jar", "Replace or remove it.");
      }
    }
    if (jars.isEmpty()) {
      return;
    }
    URLClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), Jars.class.getClassLoader());
    camel.setApplicationContextClassLoader(loader);
    // Close the class loader when Camel stops. Otherwise `twinbox run`, which restarts when a jar
    // changes, could get the old jar from the JVM's cache.
    camel.addLifecycleStrategy(
        LifecycleStrategySupport.adapt((OnCamelContextStopped) stopped -> IOHelper.close(loader)));
  }

  static List<Finding> findVersionMismatches(CamelContext camel, Path dir) {
    String minor = camel.getVersion().replaceFirst("\\d+$", "");
    return Folders.jars(dir).stream()
        .filter(jar -> Folders.name(jar).matches("camel-.*-\\d+\\.\\d+\\.\\d+\\.jar"))
        .filter(jar -> !Folders.name(jar).contains("-" + minor))
        .map(jar ->
            new Finding(
                jar.toString(),
                1,
                "Twinbox has Camel " + camel.getVersion(),
                "Use that version of this jar."))
        .toList();
  }

  static boolean onlyTransforms(CamelContext camel, String component) throws IOException {
    String json = ((CatalogCamelContext) camel).getComponentParameterJsonSchema(component);
    JsonNode about = new ObjectMapper().readTree(json == null ? "{}" : json).path("component");
    return about.path("label").asText().matches(".*(transformation|validation).*")
        && !about.path("remote").asBoolean(true);
  }

  static String howToAdd(CamelContext camel, String name) {
    ResourceBundle exceptions = ResourceBundle.getBundle("camel-artifacts");
    String artifact =
        exceptions.containsKey(name) ? exceptions.getString(name) : name.toLowerCase(Locale.ROOT);
    return "add org.apache.camel:camel-%s:%s to the project's lib/ (%s)."
        .formatted(artifact, camel.getVersion(), PAGE);
  }
}
