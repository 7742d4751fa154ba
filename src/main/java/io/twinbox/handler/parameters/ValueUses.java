package io.twinbox.handler.parameters;

import io.twinbox.files.SqlText;
import io.twinbox.handler.parameters.SqlParameters.Placeholder;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the places in a statement's text that use a parameter's value.
 *
 * @param code the statement's {@link SqlParameters#masked} code
 */
record ValueUses(String code) {
  private static final Pattern AS_TYPE =
      Pattern.compile("(?iU)\\bAS\\s[\\w\\s.\"]+(\\([^()]*\\))?(\\[])?\\s*$");

  /** Matches the end of an expression that has an alias without AS. */
  private static final Pattern BARE_ALIAS =
      Pattern.compile("(?iU)(?<=[)_])\\s+(?!END$)\\p{L}\\w*$");

  private static final Pattern ALIAS =
      Pattern.compile("(?iU)\\s+(?:AS\\s+)?(?!" + SqlParameters.KEYWORDS + ")(\\p{L}\\w*)");

  private static final Pattern ONLY_PARAMETERS =
      Pattern.compile(
          "(?iU)(?:[\\s,)]|_+\\b|(?:CAST|coalesce)\\s*\\(|(?:AS\\s|::)[\\w\\s]+(?:\\([\\d\\s,]*\\))?)*+");

  private static final Pattern CLAUSE =
      Pattern.compile("(?iU)\\b(WHERE|HAVING|ON|SELECT|INSERT|UPDATE)\\b");

  Stream<MatchResult> find(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(code).results();
  }

  String after(Placeholder value) {
    return code.substring(value.end());
  }

  Calculation calculation(Placeholder value) {
    return Calculation.of(code, value.start(), value.end());
  }

  /**
   * Finds a coalesce that has only parameters, ends with this one, and is used in a calculation.
   * Returns its position, or -1 if there is none.
   */
  int startOfCalculatedCoalesce(Placeholder value) {
    for (MatchResult call : find("(?U)\\bcoalesce\\s*\\(").toList()) {
      int end = SqlText.closingBracket(code, call.end());
      if (call.end() <= value.start()
          && value.end() <= end
          && ONLY_PARAMETERS.matcher(code.substring(call.end(), end)).matches()
          && !SqlText.withoutBrackets(code.substring(value.end(), end)).contains(",")
          && Calculation.of(code, call.start(), end + 1) == Calculation.CALCULATED) {
        return call.start();
      }
    }
    return -1;
  }

  /** Returns whether two values are in different items of one list, such as that of SET. */
  boolean areSiblings(Placeholder one, Placeholder other) {
    String between =
        SqlText.withoutBrackets(
            code.substring(
                Math.min(one.start(), other.start()), Math.max(one.start(), other.start())));
    return between.replaceAll("(?s)^.*\\)|\\(.*", "").contains(",")
        && !CLAUSE.matcher(between).find();
  }

  /** Returns the whole expression of a value, with its casts, but without its alias. */
  Operand operand(Placeholder value) {
    StringBuilder uncast = new StringBuilder(code);
    for (MatchResult cast : find("(?U)\\b(CAST)\\s*\\(").toList()) {
      int end = SqlText.closingBracket(code, cast.end());
      Matcher type = AS_TYPE.matcher(code).region(cast.end(), end);
      if (type.find()) {
        // To Operand, abs(x) is a function that passes its argument on.
        uncast.replace(cast.start(), cast.end(1), "abs ");
        uncast.replace(type.start(), end, " ".repeat(end - type.start()));
      }
    }
    // Underscores make a cast with :: an ordinary word of the expression.
    String plain =
        Calculation.CAST.matcher(uncast).replaceAll(it -> "_".repeat(it.group().length()));
    Operand whole = Operand.of(plain, value);
    Matcher alias = BARE_ALIAS.matcher(plain).region(whole.start(), whole.end());
    return alias.find() ? new Operand(whole.start(), alias.start(), whole.use()) : whole;
  }

  /** Returns the later uses of the name that a SELECT gives a value, unless it multiplies it. */
  List<Placeholder> usesOfAlias(Placeholder value) {
    Operand operand = operand(value);
    Matcher alias = ALIAS.matcher(code).region(operand.end(), code.length());
    if (operand.use() == Operand.Use.SCALED || !alias.lookingAt()) {
      return List.of();
    }
    String source =
        find("(?U)(\\w+)\\s+AS\\s*\\(")
            .filter(query -> query.end() <= value.start())
            .map(query -> query.group(1))
            .reduce("", (earlier, last) -> last);
    List<Placeholder> later = new ArrayList<>();
    int end = code.length();
    for (Placeholder use : uses("(?:%s)?".formatted(withQueries()), alias.group(1)).toList()) {
      boolean isDefinition = code.substring(0, use.start()).matches("(?isU).*\\bAS\\s+");
      if (isDefinition && !later.isEmpty()) {
        // Beyond a query with `amount * 100 AS amount`, the name stands for another value.
        end = Math.min(end, SqlText.closingBracket(code, use.start()));
      } else if (!isDefinition
          && use.start() > alias.end()
          && (use.start() < end || code.startsWith(source + ".", use.start()))) {
        later.add(use);
      }
    }
    return List.copyOf(later);
  }

  List<Placeholder> usesOfInserted(String column) {
    String quoted = new SqlText('"' + column + '"').code();
    return Stream.of(column, quoted.substring(1, quoted.length() - 1))
        .distinct()
        .flatMap(name -> uses(withQueries(), name))
        .toList();
  }

  /** Matches the qualifiers under which a value can be passed on, as opposed to those of tables. */
  private String withQueries() {
    return find("(?U)(\\w+)\\s+AS\\s*\\(")
        .map(query -> "|" + query.group(1))
        .collect(Collectors.joining("", "(?:excluded", ")\\."));
  }

  private Stream<Placeholder> uses(String qualifier, String name) {
    return find("(?U)(?<![\\w.\"])%s\"?%s(?![\\w$\\P{ASCII}])\"?"
            .formatted(qualifier, Pattern.quote(name)))
        .map(use -> new Placeholder(use.start(), use.end(), name, false));
  }
}
