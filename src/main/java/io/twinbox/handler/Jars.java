package io.twinbox.handler;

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

/** The jars in a project's folder lib. */
final class Jars {

  static final String PAGE = "docs/add-jars.md";

  private Jars() {}

  /** Twinbox's class loader is asked first, so a jar replaces none of its classes or files. */
  static void addTo(CamelContext camel, Path dir) {
    List<URL> jars = new ArrayList<>();
    for (Path jar : Folders.jars(dir)) {
      try {
        // The class loader would skip a broken one.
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
    // A local run starts again when a jar has changed, and must not get the old one from a cache.
    camel.addLifecycleStrategy(
        LifecycleStrategySupport.adapt((OnCamelContextStopped) stopped -> IOHelper.close(loader)));
  }

  /** Warns of Camel's jars of another minor version, such as after an upgrade of Twinbox. */
  static List<Finding> findVersionMismatches(CamelContext camel, Path dir) {
    String minor = camel.getVersion().replaceFirst("\\d+$", "");
    return Folders.jars(dir).stream()
        .filter(jar -> Folders.name(jar).matches("camel-.*-\\d+\\.\\d+\\.\\d+\\.jar"))
        .filter(jar -> !Folders.name(jar).contains("-" + minor))
        .map(
            jar ->
                new Finding(
                    jar.toString(),
                    1,
                    "Twinbox has Camel " + camel.getVersion(),
                    "Use that version of this jar."))
        .toList();
  }

  /** Whether a component's own description says that it transforms or validates, in the process. */
  static boolean onlyTransforms(CamelContext camel, String component) throws IOException {
    String json = ((CatalogCamelContext) camel).getComponentParameterJsonSchema(component);
    JsonNode about = new ObjectMapper().readTree(json == null ? "{}" : json).path("component");
    return about.path("label").asText().matches(".*(transformation|validation).*")
        && !about.path("remote").asBoolean(true);
  }

  /** Says how to add one of Camel's data formats, languages or components. */
  static String howToAdd(CamelContext camel, String name) {
    ResourceBundle exceptions = ResourceBundle.getBundle("camel-artifacts");
    String artifact =
        exceptions.containsKey(name) ? exceptions.getString(name) : name.toLowerCase(Locale.ROOT);
    return "add org.apache.camel:camel-%s:%s to the project's lib/ (%s)."
        .formatted(artifact, camel.getVersion(), PAGE);
  }
}
