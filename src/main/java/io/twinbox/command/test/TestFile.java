package io.twinbox.command.test;

import com.google.common.base.Joiner;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.files.TopicFile;
import io.twinbox.files.YamlLimits;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.ConstructorException;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/** A parsed *.test.yaml file, which remembers the line of each YAML node for error messages. */
final class TestFile extends StandardConstructor {

  /** Uses JSON's rules for most unquoted YAML values, so that 01234 and "no" stay strings. */
  static final Schema SCHEMA =
      new JsonSchema() {
        @Override
        public ScalarResolver getScalarResolver() {
          return (value, plain) ->
              plain && value.matches("~|Null|NULL")
                  ? Tag.NULL
                  : plain && value.equals("<<")
                      ? Tag.MERGE
                      : super.getScalarResolver().resolve(value, plain);
        }
      };

  /** The YAML settings. Decimals are parsed as BigDecimal, so that they keep all their digits. */
  private static final LoadSettings SETTINGS =
      LoadSettings.builder()
          .setSchema(SCHEMA)
          .setTagConstructors(
              Map.of(
                  Tag.FLOAT,
                  node -> new BigDecimal(((ScalarNode) node).getValue()),
                  // Where "<<" is a value and not a merge key, read it as a plain string.
                  Tag.MERGE,
                  node -> "<<"))
          .build();

  private final Path file;
  private final IdentityHashMap<Object, Integer> lines = new IdentityHashMap<>();

  private TestFile(Path file) {
    super(SETTINGS);
    this.file = file;
  }

  /** Returns a folder's test files. Throws if a test file is misnamed, and so would never run. */
  static List<TestFile> in(Path topicDir) {
    List<Finding> misnamed = MisnamedFiles.testsIn(topicDir);
    if (!misnamed.isEmpty()) {
      throw new IllegalArgumentException(Joiner.on('\n').join(misnamed));
    }
    return Folders.list(topicDir, "[!.]*.test.yaml").stream()
        .filter(path -> !Files.isDirectory(path))
        .map(TestFile::new)
        .toList();
  }

  List<?> tests() {
    String text = TopicFile.read(file);
    YamlLimits.check(file.toString(), text);
    try {
      List<?> tests = list(new Load(SETTINGS, this).loadFromString(text));
      if (tests.isEmpty()) {
        throw mistake(tests, "this file has no tests. Add one, or delete the file");
      }
      return tests;
    } catch (MarkedYamlEngineException e) {
      e.getProblemMark().ifPresent(mark -> lines.put(e, mark.getLine() + 1));
      throw mistake(e, e.getProblem());
    } catch (YamlEngineException | StackOverflowError e) {
      throw mistake(e, Causes.describe(e));
    }
  }

  @Override
  protected Object constructObject(Node node) {
    if (node.isRecursive()) {
      throw new ConstructorException(
          "", Optional.empty(), "this part contains an alias of itself", node.getStartMark());
    }
    Object part = super.constructObject(node);
    node.getStartMark().ifPresent(mark -> lines.put(part, mark.getLine() + 1));
    return part;
  }

  String at(Object part, String message) {
    return "%s:%d: %s".formatted(file, lines.getOrDefault(part, 1), message);
  }

  IllegalArgumentException mistake(Object part, String message) {
    return new IllegalArgumentException(at(part, message));
  }

  List<?> list(Object part) {
    if (part == null) {
      return List.of();
    }
    if (part instanceof List<?> list) {
      return list;
    }
    throw mistake(part, "this must be a list: write `- ` before each item");
  }

  /** Returns a YAML node as a map. If {@code names} are given, any other key is rejected. */
  @SuppressWarnings("unchecked")
  Map<String, Object> map(Object part, String... names) {
    if (part != null && !(part instanceof Map)) {
      throw mistake(part, "this must be a map: write `name: value`");
    }
    Map<String, Object> map = part == null ? Map.of() : (Map<String, Object>) part;
    for (Object name : map.keySet()) {
      if (!(name instanceof String key)) {
        throw mistake(part, "the key `" + name + "` must be in quotes");
      }
      if (names.length > 0 && !List.of(names).contains(key)) {
        throw mistake(name, "unknown key `" + name + "`. Valid keys: " + String.join(", ", names));
      }
    }
    return map;
  }
}
