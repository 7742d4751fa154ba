package io.twinbox.route.camel;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Invisible;
import io.twinbox.files.YamlLimits;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.camel.dsl.support.SourceLoader;
import org.apache.camel.support.ResourceSupport;
import org.apache.camel.util.StringHelper;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** A route file's text, read once. YAML that Camel would silently ignore is rejected. */
public final class RouteSource extends ResourceSupport {

  /** Reads route files as UTF-8, where Camel would use the platform's default encoding. */
  public static final SourceLoader LOADER =
      resource -> new String(resource.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

  private static final Set<String> EXPRESSIONS =
      Set.of("expression", "constant", "simple", "xpath", "tokenize");

  private final String text;
  private final LoadSettings settings;
  private final Node root;

  /** Parses and validates a route file. The scheme is either "file" or "classpath". */
  public RouteSource(String scheme, String path, String text) {
    super(scheme, scheme + ":" + path);
    this.text = text;
    YamlLimits.check(path, text);
    settings = LoadSettings.builder().setLabel(getLocation()).build();
    root = new Compose(settings).composeString(text).orElse(null);
    List<Finding> findings = new ArrayList<>();
    if (root instanceof SequenceNode) {
      check(root, getLocation(), findings);
    } else {
      findings.add(
          new Finding(
              getLocation(),
              root == null ? 1 : line(root),
              "this file must be a list of routes",
              "Begin each one with `- route:`."));
    }
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
  }

  public String text() {
    return text;
  }

  public Node root() {
    return root;
  }

  public Object yaml() {
    return new StandardConstructor(settings).constructSingleDocument(Optional.of(root));
  }

  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public InputStream getInputStream() {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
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
            checkUriEnds(uri, file, findings);
          }
        }
        check(entry.getValueNode(), file, findings);
      }
    }
  }

  private static void checkUriEnds(ScalarNode uri, String file, List<Finding> findings) {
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

  public static int line(Node node) {
    return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
