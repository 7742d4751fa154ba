package io.twinbox.project;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import io.twinbox.files.YamlLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads and edits the lists in a kustomization.yaml, and preserves the rest of its text. */
public final class Kustomization {

  public static final String FILE = "kustomization.yaml";

  public record Entry(SequenceNode list, ScalarNode item) {

    public String path() {
      return item.getValue().replaceFirst("^.*=", "");
    }

    public int line() {
      return item.getStartMark().orElseThrow().getLine() + 1;
    }
  }

  private final Path file;
  private final String text;
  private final Node root;

  public Kustomization(Path dir) {
    file = dir.resolve(FILE);
    text = Files.exists(file) ? TopicFile.read(file) : "";
    YamlLimits.check(file.toString(), text);
    root = parse(text);
  }

  private Node parse(String yaml) {
    return new Compose(LoadSettings.builder().setLabel(file.toString()).build())
        .composeString(yaml)
        .orElse(null);
  }

  public Finding finding(Entry entry, String problem, String remedy) {
    return new Finding(file.toString(), entry.line(), problem, remedy);
  }

  public List<Entry> resources() {
    return value(root, "resources").flatMap(Kustomization::entries).toList();
  }

  public List<Entry> transformers() {
    return value(root, "transformers").flatMap(Kustomization::entries).toList();
  }

  /** Returns the files of all ConfigMaps. The ConfigMap "topic", which pods mount, comes last. */
  public List<Entry> files() {
    return value(root, "configMapGenerator")
        .flatMap(Kustomization::items)
        .sorted(Comparator.comparing(map -> value(map, "name").anyMatch(name -> is(name, "topic"))))
        .flatMap(map -> value(map, "files"))
        .flatMap(Kustomization::entries)
        .toList();
  }

  public List<String> environment(String list) {
    return value(root, "configMapGenerator")
        .flatMap(Kustomization::items)
        .filter(map -> value(map, "name").anyMatch(name -> is(name, "environment")))
        .flatMap(map -> value(map, list))
        .flatMap(Kustomization::entries)
        .map(entry -> entry.item.getValue())
        .toList();
  }

  private static Stream<Node> value(Node node, String key) {
    return node instanceof MappingNode map
        ? map.getValue().stream().filter(e -> is(e.getKeyNode(), key)).map(NodeTuple::getValueNode)
        : Stream.empty();
  }

  private static boolean is(Node node, String value) {
    return node instanceof ScalarNode scalar && scalar.getValue().equals(value);
  }

  private static Stream<Node> items(Node node) {
    return node instanceof SequenceNode list ? list.getValue().stream() : Stream.empty();
  }

  private static Stream<Entry> entries(Node list) {
    return items(list)
        .filter(ScalarNode.class::isInstance)
        .map(item -> new Entry((SequenceNode) list, (ScalarNode) item));
  }

  /** Adds a path after a list entry, and saves the file. Reload it before editing it again. */
  public String addAfter(Entry entry, String path) {
    String item = path.matches("[A-Za-z_][\\w.-]*") ? path : "'" + path.replace("'", "''") + "'";
    int end = end(entry);
    if (entry.list.getFlowStyle() == FlowStyle.FLOW) {
      save(end, end, ", " + item);
    } else {
      int column = dash(entry) - lineStart(dash(entry));
      String lineBreak = text.contains("\r\n") ? "\r\n" : "\n";
      save(lineEnd(end), lineEnd(end), lineBreak + " ".repeat(column) + "- " + item);
    }
    return "%s: added %s".formatted(file, path);
  }

  public static void removeAll(
      Path dir, Function<Kustomization, List<Entry>> unwanted, Consumer<String> changes) {
    for (int i = unwanted.apply(new Kustomization(dir)).size(); i > 0; i--) {
      Kustomization lists = new Kustomization(dir);
      changes.accept(lists.remove(unwanted.apply(lists).get(0)));
    }
  }

  private String remove(Entry entry) {
    int start = offset(entry.item.getStartMark());
    int end = end(entry);
    if (entry.list.getFlowStyle() != FlowStyle.FLOW) {
      int from = lineStart(dash(entry));
      int next = text.indexOf('\n', end);
      String comment = text.substring(end, lineEnd(end)).strip();
      if (comment.isEmpty()) {
        save(from, next < 0 ? text.length() : next + 1, "");
      } else {
        save(dash(entry), lineEnd(end), comment);
      }
    } else if (match(end, "[ \\t]*,[ \\t]*") > end) {
      save(start, match(end, "[ \\t]*,[ \\t]*"), "");
    } else {
      // This is the list's last item. Remove the comma before it too, which would look untidy.
      save(text.startsWith(", ", start - 2) ? start - 2 : start, end, "");
    }
    return "%s: removed %s".formatted(file, entry.path());
  }

  private int end(Entry entry) {
    // Refuse to edit a YAML alias or block scalar, because the parser's positions do not fit: an
    // alias has the position of its anchor, and a block scalar ends on the next line.
    if (entry.item.getAnchor().isPresent()
        || entry.item.getScalarStyle().toString().matches("[|>]")) {
      throw cannotFix(entry.line(), "this entry is not a plain name");
    }
    return offset(entry.item.getEndMark());
  }

  private StartupException cannotFix(int line, Object why) {
    return new StartupException(
        file, line, "--fix cannot change this file: " + why, "Edit it yourself.");
  }

  private int match(int from, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(text).region(from, text.length());
    return found.lookingAt() ? found.end() : from;
  }

  private int offset(Optional<Mark> mark) {
    return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
  }

  private int dash(Entry entry) {
    return text.lastIndexOf('-', offset(entry.item.getStartMark()) - 1);
  }

  private int lineStart(int offset) {
    return text.lastIndexOf('\n', offset) + 1;
  }

  private int lineEnd(int offset) {
    return match(offset, "[^\\r\\n]*");
  }

  private void save(int from, int to, String replacement) {
    String edited = text.substring(0, from) + replacement + text.substring(to);
    try {
      // Parse before saving, because unusual YAML notation may have made the edit invalid.
      parse(edited);
      Files.writeString(file, edited);
    } catch (IOException | YamlEngineException e) {
      throw cannotFix(Finding.line(text, from), e);
    }
  }
}
