package io.twinbox.camel;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Invisible;
import io.twinbox.files.TopicFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.camel.dsl.support.SourceLoader;
import org.apache.camel.spi.Resource;
import org.apache.camel.util.StringHelper;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads route files, and finds what Camel would silently ignore. */
public final class RouteSource implements SourceLoader {

  /** The keys that give a step its expression. A step can have only one. */
  private static final Set<String> EXPRESSIONS =
      Set.of("expression", "constant", "simple", "xpath", "tokenize");

  @Override
  public String loadResource(Resource resource) throws IOException {
    String text;
    try (InputStream in = resource.getInputStream()) {
      text = TopicFile.decode(resource.getLocation(), in.readAllBytes());
    }
    List<Finding> findings = new ArrayList<>();
    LoadSettings settings = LoadSettings.builder().setLabel(resource.getLocation()).build();
    Node root = new Compose(settings).composeString(text).orElse(null);
    if (root instanceof SequenceNode) {
      check(root, resource.getLocation(), findings);
    } else {
      findings.add(
          new Finding(
              resource.getLocation(),
              root == null ? 1 : line(root),
              "this file must be a list of routes",
              "Begin each one with `- route:`."));
    }
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
    return text;
  }

  private static void check(Node node, String file, List<Finding> findings) {
    if (node.isRecursive()) {
      findings.add(
          new Finding(file, line(node), "this part contains an alias of itself", "Remove it."));
    } else if (node instanceof SequenceNode list) {
      list.getValue().forEach(element -> check(element, file, findings));
    } else if (node instanceof MappingNode mapping) {
      Set<String> names = new HashSet<>();
      for (NodeTuple entry : mapping.getValue()) {
        if (entry.getKeyNode() instanceof ScalarNode key) {
          String name = StringHelper.dashToCamelCase(key.getValue());
          boolean expression = EXPRESSIONS.contains(name);
          if (!names.add(expression ? "expression" : name)) {
            findings.add(
                new Finding(
                    file,
                    line(key),
                    (expression
                            ? "`%s` is a second expression, and only one would be used"
                            : "duplicate key `%s`, and only the last one would be used")
                        .formatted(key.getValue()),
                    "Remove one, or use two steps."));
          }
          if (name.matches("uri|to") && entry.getValueNode() instanceof ScalarNode uri) {
            checkEnds(uri, file, findings);
          }
        }
        check(entry.getValueNode(), file, findings);
      }
    }
  }

  /** Finds an invisible character that was pasted along with a URI. */
  private static void checkEnds(ScalarNode uri, String file, List<Finding> findings) {
    String value = uri.getValue();
    if (value.isEmpty()) {
      findings.add(new Finding(file, line(uri), "the URI is missing", "Write one."));
      return;
    }
    for (int i : new int[] {0, value.length() - 1}) {
      if (Invisible.find(value.substring(i, i + 1)) >= 0) {
        findings.add(
            new Finding(
                file,
                line(uri),
                "the URI begins or ends with " + Invisible.name(value.charAt(i)),
                "Remove it."));
      }
    }
  }

  private static int line(Node node) {
    return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
