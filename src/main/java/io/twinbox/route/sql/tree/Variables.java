package io.twinbox.route.sql.tree;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the words of PL/pgSQL say about its variables. */
final class Variables {

  /** The names of the time. A statement takes even the clock's before it waits for a row. */
  static final Set<String> TIMES =
      Set.of(
          "now",
          "current_timestamp",
          "localtimestamp",
          "transaction_timestamp",
          "statement_timestamp",
          "clock_timestamp");

  static final Set<String> BEFORE_STATEMENT =
      Set.of("", "begin", "declare", "then", "else", "loop");

  private Variables() {}

  /** Returns the variables and fields to which a statement may give a value. */
  static Set<String> assignedBy(Words statement) {
    Set<String> names = new HashSet<>();
    String first = "";
    boolean isInList = false;
    for (int i = 0; i < statement.words().size(); i++) {
      String word = statement.get(i);
      String before = statement.get(i - 1);
      isInList =
          (isInList && !Set.of("from", "using", "where").contains(word))
              || Set.of("call", "diagnostics").contains(before)
              || (before.equals("into") && !statement.get(i - 2).equals("insert"));
      if (BEFORE_STATEMENT.contains(before)
          || (before.equals(".") && statement.get(i - 2).equals(first))) {
        first = word;
      }
      if (isInList && statement.isName(i) && !statement.get(i + 1).equals(".")) {
        names.add(word);
      } else if (word.equals("=") || word.equals("default")) {
        names.add(first);
        first = "";
      }
    }
    // These begin statements in which = assigns no variable.
    names.removeAll(Words.COMMANDS);
    names.removeAll(Set.of("", "if", "elsif", "perform", "return", "with"));
    return names;
  }

  /**
   * Returns whether a later value is sure to be one that an earlier statement has used.
   *
   * @param always whether the later statement also has to follow on every path
   */
  static boolean isRepeated(Words earlier, Words later, boolean always) {
    List<String> names = later.spelling();
    if (names.isEmpty()
        || !names.equals(earlier.spelling())
        || !later.sql().equals(earlier.sql())) {
      return false;
    }
    int from = earlier.words().getFirst().start();
    int until = Math.max(from, later.words().getFirst().start());
    String opening = "SELECT " + "(".repeat(Math.max(0, earlier.words().getFirst().depth()));
    List<Words> statements = Words.statements(opening + later.sql().substring(from, until));
    Deque<String> blocks = new ArrayDeque<>();
    for (Words statement : statements) {
      for (int i = 0; i < statement.words().size(); i++) {
        String word = statement.get(i);
        boolean endsBranch =
            Set.of("else", "elsif", "elseif", "exception", "when", "end").contains(word);
        if ((endsBranch && blocks.isEmpty())
            || (always && Set.of("return", "exit", "continue").contains(word))) {
          return false;
        } else if (word.equals("end")) {
          blocks.pop();
        } else if (Set.of("if", "case", "loop", "begin").contains(word)
            && !statement.get(i - 1).equals("end")) {
          blocks.push(word);
        }
      }
    }
    // One statement does not see the row that it has waited for. A loop can change a name later.
    return statements.size() > 1
        && (always ? blocks.stream().allMatch("begin"::equals) : !blocks.contains("loop"))
        && statements.stream().allMatch(it -> Collections.disjoint(assignedBy(it), names));
  }
}
