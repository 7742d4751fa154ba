package io.twinbox.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.model.ProcessorDefinition;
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

  private static final Pattern CHECKSUMS = Pattern.compile("twinbox-copy((?:\\s+[\\w-]+=\\w+)*)");

  /** Keys that only some notations of a step have. Editors such as Kaoto rewrite the notation. */
  private static final String NOTATION =
      "uri|parameters|expression|name|query|queryString|projectId|destinationName";

  private static final Set<String> ADDABLE =
      RouteFile.words(
          """
          choice constant description disabled exchangeProperty expression filter header headers id log logName
          loggingLevel message name note otherwise parameters resultType setHeader setHeaders setProperty setVariable
          setVariables simple step steps to trim uri variable variableReceive variables when\
          """);

  /** What to write in place of the steps that people try most often. */
  private static final Map<String, String> INSTEAD =
      Map.of(
          "toD|wireTap|enrich|recipientList",
          "Write `to`. A meter's options and a statement's parameters can contain ${…} there too.",
          "doTry|onException",
          "Add the inner steps alone. If a step that only observes fails, the route continues anyway.",
          "unmarshal|convertBodyTo|setBody|transform|split",
          "Read an attribute, as in ${header.type}, or move the steps into the handler.",
          "remove(Header|Variable|Propert)\\w*",
          "Leave it out. Only added steps see a value that `setVariable` or `setProperty` sets.");

  private static final String RESTORE =
      "Restore it, and only add steps between the original ones. " + AddedStepCheck.OTHER_WAYS;

  private record Original(Node node, String checksum) {}

  private final RouteSource source;
  private final Predicate<String> isOriginal;
  private final Map<String, Original> originals = new LinkedHashMap<>();
  private final List<Node> added = new ArrayList<>();
  private final List<Finding> mistakes = new ArrayList<>();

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
              twinbox-copy\
            """);
    new CopiedYaml(original, id -> !id.isEmpty())
        .originals.forEach((id, step) ->
            note.append(note.length() - note.lastIndexOf("\n") > 70 ? "\n  " : " ")
                .append(id + "=" + step.checksum));
    return original.text().replaceFirst(" from:\\R", "$0" + note.toString().indent(6));
  }

  /** Returns the ids of a copy's original steps. Anything but an added step is a mistake. */
  static Set<String> validate(RouteSource source, List<Finding> mistakes) {
    // A comment may mention the note too, and a formatter may have quoted and wrapped it.
    String note =
        Stream.concat(scalars(source.root()), Stream.of(source.text()))
            .flatMap(text -> CHECKSUMS.matcher(text).results().map(list -> list.group(1)))
            .max(Comparator.comparingInt(list -> CharMatcher.is('=').countIn(list)))
            .orElse("");
    Map<String, String> checksums =
        Splitter.onPattern("\\s+").omitEmptyStrings().withKeyValueSeparator('=').split(note);
    if (checksums.isEmpty()) {
      throw new StartupException(
          source.getLocation(),
          1,
          "the note that lists the original steps is missing",
          "Make a new copy with `twinbox edit-route`, and add your steps to it. If this file is not a copy of a built-in route, rename it.");
    }
    CopiedYaml copy = new CopiedYaml(source, checksums::containsKey);
    copy.added.forEach(copy::requireAddable);
    mistakes.addAll(copy.mistakes);
    int noteLine = Finding.line(source.text(), source.text().lastIndexOf("twinbox-copy"));
    checksums.forEach((id, checksum) -> {
      Original step = copy.originals.get(id);
      if (step == null || !step.checksum.equals(checksum)) {
        mistakes.add(
            new Finding(
                source.getLocation(),
                step == null ? noteLine : RouteSource.line(step.node),
                "the original step `%s` %s"
                    .formatted(id, step == null ? "is missing" : "was changed or moved"),
                RESTORE));
      }
    });
    return checksums.keySet();
  }

  /** Returns false for a step that {@link #validate} has refused because of its kind. */
  static boolean isAddable(ProcessorDefinition<?> step) {
    return ADDABLE.contains(step.getShortName())
        && Steps.expressions(step).stream().allMatch(value -> Steps.asSimple(value).isPresent());
  }

  private static Stream<String> scalars(Node node) {
    return Stream.concat(
        Stream.of(text(node)),
        Stream.concat(elements(node).stream(), entries(node).stream().map(NodeTuple::getValueNode))
            .flatMap(CopiedYaml::scalars));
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
        refuse(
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
        refuse(
            node,
            "the original step `%s` is repeated, or is part of an added step".formatted(id),
            RESTORE);
      } else if (!ADDABLE.contains(key)) {
        refuse(
            entry.getKeyNode(),
            "`%s` cannot be added to a built-in route".formatted(key),
            INSTEAD.keySet().stream()
                .filter(key::matches)
                .map(INSTEAD::get)
                .findAny()
                .orElse(AddedStepCheck.ALLOWED));
      } else if (key.matches("filter|step") && elements(field(value, "steps")).isEmpty()) {
        refuse(
            node,
            "a `%s` without `steps` would take in the steps after it".formatted(key),
            "Put your own steps into its `steps`. " + AddedStepCheck.OTHER_WAYS);
      } else if (!key.equals("parameters")) {
        requireAddable(value);
      }
    }
  }

  private void refuse(Node node, String problem, String remedy) {
    mistakes.add(new Finding(source.getLocation(), RouteSource.line(node), problem, remedy));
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
