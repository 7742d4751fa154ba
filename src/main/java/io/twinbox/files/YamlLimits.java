package io.twinbox.files;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;

/**
 * Rejects YAML that would exhaust the stack or the heap, or that SnakeYAML would reject without
 * naming the file. The check itself is safe, because it uses a streaming parser.
 */
public final class YamlLimits {

  // These are SnakeYAML's default limits, which also apply when Camel loads a route.
  private static final int MAX_CHARACTERS = 3 * 1024 * 1024;
  private static final int MAX_ALIASES = 50;

  private static final int MAX_DEPTH = 1000;
  private static final int MAX_VALUES = 3_000_000;

  /** A YAML list or map whose end the parser has not reached yet. */
  private record Open(Anchor anchor, long valuesBefore) {}

  private YamlLimits() {}

  /** Throws if the YAML exceeds a limit. Syntax errors are left for the YAML loader to report. */
  public static void check(String file, String text) {
    if (text.codePointCount(0, text.length()) > MAX_CHARACTERS) {
      throw limitExceeded(file, 1, MAX_CHARACTERS, "characters", "Split it.");
    }
    try {
      check(file, new Parse(LoadSettings.builder().build()).parseString(text));
    } catch (ReaderException e) {
      throw new StartupException(
          file,
          Finding.line(text, text.indexOf(e.getCodePoint())),
          "YAML does not allow the character U+%04X".formatted(e.getCodePoint()),
          "Remove it.");
    } catch (MarkedYamlEngineException e) {
      // Ignore the syntax error: the YAML loader will stop at the same place and report it.
    }
  }

  private static void check(String file, Iterable<Event> events) {
    Deque<Open> open = new ArrayDeque<>();
    Map<Anchor, Long> sizes = new HashMap<>();
    long values = 0;
    int aliases = 0;
    for (Event event : events) {
      if (event instanceof CollectionStartEvent start) {
        open.push(new Open(start.getAnchor().orElse(null), values++));
      } else if (event instanceof CollectionEndEvent) {
        Open ended = open.pop();
        sizes.put(ended.anchor, values - ended.valuesBefore);
      } else if (event instanceof AliasEvent alias && sizes.containsKey(alias.getAlias())) {
        aliases++;
        values += sizes.get(alias.getAlias());
      } else if (event instanceof ScalarEvent) {
        values++;
      }
      int line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
      if (open.size() > MAX_DEPTH) {
        throw limitExceeded(file, line, MAX_DEPTH, "levels of nesting", "Flatten it.");
      } else if (aliases > MAX_ALIASES) {
        throw limitExceeded(file, line, MAX_ALIASES, "aliases of lists and maps", "Split it.");
      } else if (values > MAX_VALUES) {
        throw limitExceeded(
            file, line, MAX_VALUES, "values with its aliases expanded", "Use fewer.");
      }
    }
  }

  private static StartupException limitExceeded(
      String file, int line, int limit, String what, String remedy) {
    return new StartupException(
        file, line, "this file has more than %d %s".formatted(limit, what), remedy);
  }
}
