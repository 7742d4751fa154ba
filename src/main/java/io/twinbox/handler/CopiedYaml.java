package io.twinbox.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.handler.camel.RouteSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.springframework.util.DigestUtils;

/**
 * Separates the added steps in a copy of a built-in route from the original ones. The copy carries
 * a checksum of each original step, because this version's route may differ from the one that was
 * copied.
 */
final class CopiedYaml {

  static final Pattern CHECKSUMS = Pattern.compile("twinbox-copy((?:\\s+[\\w-]+=\\w+)*)");

  /** Keys that only some notations of a step have. Editors such as Kaoto rewrite the notation. */
  private static final String NOTATION =
      "uri|parameters|expression|name|query|projectId|destinationName";

  private static final Set<String> ADDABLE =
      RouteFile.words(
          """
      choice constant description disabled expression filter header id log logName loggingLevel message name note
      otherwise parameters setHeader setVariable simple steps to trim uri when""");

  private static final String RESTORE =
      "Restore it, and only add steps between the original ones. " + AddedStepCheck.OTHER_WAYS;

  private record Original(Node node, String checksum) {}

  private final RouteSource source;
  private final Predicate<String> isOriginal;
  private final Map<String, Original> originals = new LinkedHashMap<>();
  private final List<Node> added = new ArrayList<>();

  private CopiedYaml(RouteSource source, Predicate<String> isOriginal) {
    this.source = source;
    this.isOriginal = isOriginal;
    readSteps(source.root(), "");
  }

  /** Returns the text of a new copy. */
  static String of(RouteSource original) {
    StringBuilder note =
        new StringBuilder(
            """
        note: >-
          You can add steps to this copy of a built-in route (docs/edit-built-in-routes.md).
          Keep this note, which turns the copy on, and lists the original steps.
          twinbox-copy""");
    new CopiedYaml(original, id -> !id.isEmpty())
        .originals.forEach(
            (id, step) ->
                note.append(note.length() - note.lastIndexOf("\n") > 70 ? "\n  " : " ")
                    .append(id + "=" + step.checksum));
    return original.text().replaceFirst(" from:\\R", "$0" + note.toString().indent(6));
  }

  /** Returns the ids of a copy's original steps. Throws if the copy does more than add steps. */
  static Set<String> validate(RouteSource source) {
    MatchResult note = CHECKSUMS.matcher(source.text()).results().findFirst().orElseThrow();
    Map<String, String> checksums =
        Splitter.onPattern("\\s+")
            .omitEmptyStrings()
            .withKeyValueSeparator('=')
            .split(note.group(1));
    CopiedYaml copy = new CopiedYaml(source, checksums::containsKey);
    copy.added.forEach(copy::requireAddable);
    checksums.forEach(
        (id, checksum) -> {
          Original step = copy.originals.get(id);
          if (step == null) {
            throw new StartupException(
                source.getLocation(),
                Finding.line(source.text(), note.start()),
                "the original step `%s` is missing".formatted(id),
                RESTORE);
          }
          if (!step.checksum.equals(checksum)) {
            throw copy.refusal(
                step.node, "the original step `%s` was changed or moved".formatted(id), RESTORE);
          }
        });
    return checksums.keySet();
  }

  private void readSteps(Node steps, String parent) {
    String previous = "";
    for (Node step : elements(steps)) {
      Node body = entries(step).size() == 1 ? entries(step).get(0).getValueNode() : null;
      String id = text(field(body, "id"));
      if (isOriginal.test(id) && !originals.containsKey(id)) {
        readOriginal(entries(step).get(0), parent + "/" + previous);
        previous = id;
      } else if (previous.equals("apply-transaction")) {
        throw refusal(
            step,
            "Camel would run this step before the handler, and not after the commit",
            "Move it into the steps of `apply-once`.");
      } else {
        added.add(step);
      }
    }
  }

  private void readOriginal(NodeTuple step, String place) {
    String id = text(field(step.getValueNode(), "id"));
    // Reserve the place, so that a step is listed before those inside it.
    originals.put(id, null);
    List<String> words = new ArrayList<>(List.of(place, text(step.getKeyNode())));
    readOptions(step.getValueNode(), id, words);
    Collections.sort(words);
    String checksum =
        DigestUtils.md5DigestAsHex(String.join(" ", words).getBytes(UTF_8)).substring(0, 4);
    originals.put(id, new Original(step.getKeyNode(), checksum));
  }

  private void readOptions(Node options, String id, List<String> words) {
    Splitter.on(':').omitEmptyStrings().split(text(options)).forEach(words::add);
    for (NodeTuple option : entries(options)) {
      String key = text(option.getKeyNode());
      if (key.equals("steps")) {
        readSteps(option.getValueNode(), id);
      } else if (isOriginal.test(text(field(option.getValueNode(), "id")))) {
        readOriginal(option, id);
      } else if (!key.matches("description|note")) {
        words.addAll(key.matches(NOTATION) ? List.of() : List.of(key));
        readOptions(option.getValueNode(), id, words);
      }
    }
  }

  private void requireAddable(Node node) {
    elements(node).forEach(this::requireAddable);
    for (NodeTuple entry : entries(node)) {
      String key = text(entry.getKeyNode());
      Node value = entry.getValueNode();
      String id = text(field(value, "id"));
      if (isOriginal.test(id)) {
        throw refusal(
            node,
            "the original step `%s` is repeated, or is part of an added step".formatted(id),
            RESTORE);
      } else if (!ADDABLE.contains(key)) {
        throw refusal(
            entry.getKeyNode(),
            "`%s` cannot be added to a built-in route".formatted(key),
            AddedStepCheck.ALLOWED);
      } else if (key.equals("filter") && elements(field(value, "steps")).isEmpty()) {
        throw refusal(
            node,
            "a `filter` without `steps` would skip the steps after it",
            AddedStepCheck.OTHER_WAYS);
      } else if (!key.equals("parameters")) {
        requireAddable(value);
      }
    }
  }

  private StartupException refusal(Node node, String problem, String remedy) {
    return new StartupException(source.getLocation(), RouteSource.line(node), problem, remedy);
  }

  private static Node field(Node node, String key) {
    return entries(node).stream()
        .filter(entry -> text(entry.getKeyNode()).equals(key))
        .map(NodeTuple::getValueNode)
        .findFirst()
        .orElse(null);
  }

  private static List<NodeTuple> entries(Node node) {
    return node instanceof MappingNode mapping ? mapping.getValue() : List.of();
  }

  private static List<Node> elements(Node node) {
    return node instanceof SequenceNode list ? list.getValue() : List.of();
  }

  private static String text(Node node) {
    return node instanceof ScalarNode scalar ? scalar.getValue() : "";
  }
}
