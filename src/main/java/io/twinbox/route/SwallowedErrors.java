package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.route.sql.tree.Catalog.Routine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds PL/pgSQL that writes, and then catches every error. After a deadlock or a conflict, its
 * writes are rolled back, but the message is committed as applied.
 */
final class SwallowedErrors {
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?iU)\\b(BEGIN|CASE|RAISE\\s+EXCEPTION|EXCEPTION|END(\\s+(IF|LOOP|CASE))?)\\b");

  private static final Pattern WRITE =
      Pattern.compile("(?iU)\\b((INSERT|MERGE)\\s+INTO|UPDATE|DELETE\\s+FROM)\\b");

  private static final Pattern CATCHES_ALL =
      Pattern.compile(
          "(?isU)\\bOTHERS\\b(?!.*\\bRAISE\\b(?!\\s+(DEBUG|LOG|INFO|NOTICE|WARNING)\\b))");

  private static final String RAISES =
      "(?isU).*\\bWHEN\\b[^;]*\\b(transaction_rollback|%s)\\b[^;]*\\bTHEN\\s+RAISE\\s*;.*";

  private static final Pattern BRANCH =
      Pattern.compile(
          "(?isU)(?<!\\bEND\\s{1,99})\\b(?:ELS)?IF\\b([^;]*?)\\bTHEN\\b.*?(?=\\b(ELSE|ELSIF|END\\s+IF)\\b)");

  private static final Pattern NEGATION =
      Pattern.compile("(?iU)<>|![=~]|\\b(NOT|DISTINCT)\\b|=\\s*0\\b");

  /** Matches the codes of both a conflict and a deadlock, or their class. */
  private static final Pattern BOTH_CODES =
      Pattern.compile("(?isU)'\\^?40(\\b|_)|40001.*40P01|40P01.*40001");

  private SwallowedErrors() {}

  /**
   * @param reached the functions, triggers and DO blocks that the statement can run
   */
  static List<Finding> find(Statement statement, List<Routine> reached) {
    return reached.stream()
        .filter(function ->
            function.source() != null && !function.isOfExtension() && !function.isTwinbox())
        .filter(function ->
            swallowed(new SqlText(function.source())).stream()
                .anyMatch(block -> writes(block, reached)))
        .map(function ->
            statement.at(
                0,
                "%s writes, and then catches every error with WHEN OTHERS. After a deadlock or a conflict, the message would count as applied without that write"
                    .formatted(
                        function.name().isEmpty()
                            ? "this statement"
                            : "the function " + function.name()),
                "Catch only the errors that you expect, or put `WHEN transaction_rollback THEN RAISE;` first, and migrate the database."))
        .distinct()
        .toList();
  }

  /** Returns the code of each block whose errors are all caught, and not raised again. */
  private static List<String> swallowed(SqlText source) {
    List<String> blocks = new ArrayList<>();
    Deque<MatchResult> open = new ArrayDeque<>();
    for (MatchResult word : BLOCK.matcher(source.code()).results().toList()) {
      if (word.group().matches("(?i)BEGIN|CASE|EXCEPTION")) {
        open.push(word);
      } else if (word.group().matches("(?i)END(\\s+CASE)?") && !open.isEmpty()) {
        MatchResult last = open.pop();
        if (last.group().equalsIgnoreCase("EXCEPTION") && !open.isEmpty()) {
          int begin = open.pop().end();
          String handlers = source.code().substring(last.end(), word.start());
          String withTexts = source.uncommented().substring(last.end(), word.start());
          if (CATCHES_ALL.matcher(withoutSpecialCases(handlers, withTexts)).find()
              && !Stream.of("serialization_failure", "deadlock_detected")
                  .allMatch(error -> handlers.matches(RAISES.formatted(error)))) {
            blocks.add(source.uncommented().substring(begin, last.start()));
          }
        }
      }
    }
    return blocks;
  }

  /** Returns the code without the branches that a conflict may not reach. */
  private static String withoutSpecialCases(String code, String withTexts) {
    return BRANCH
        .matcher(code)
        .replaceAll(branch -> {
          String condition = withTexts.substring(branch.start(1), branch.end(1));
          boolean isReached =
              BOTH_CODES.matcher(condition).find()
                  || (NEGATION.matcher(branch.group(1)).find()
                      && !condition.matches("(?s).*40(001|P01).*"));
          return isReached ? "$0" : "";
        });
  }

  private static boolean writes(String code, List<Routine> functions) {
    Map<Boolean, List<Routine>> isCalled =
        functions.stream()
            .filter(it -> !it.name().isEmpty() && it.source() != null)
            .collect(
                Collectors.partitioningBy(it ->
                    code.matches("(?isU).*\\b%s\"?\\s*\\(.*".formatted(Pattern.quote(it.name())))));
    return WRITE.matcher(code).find()
        || isCalled.get(true).stream()
            .anyMatch(it ->
                it.isTwinbox()
                    || writes(new SqlText(it.source()).uncommented(), isCalled.get(false)));
  }
}
