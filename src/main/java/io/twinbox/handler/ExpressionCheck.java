package io.twinbox.handler;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.twinbox.config.Edition;
import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.camel.StrictMode;
import io.twinbox.handler.parameters.SqlParameters.Placeholder;
import io.twinbox.handler.template.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.model.language.TokenizerExpression;

/**
 * Finds expressions that would run a message's text, which are refused, and expressions with a
 * surprising result, which {@code check} warns about.
 */
final class ExpressionCheck {

  /**
   * @param kind a language, or the option or header that gets the expression
   * @param pattern is searched for in the expression
   */
  private record Rule(String kind, Pattern pattern, String problem, String remedy) {
    Rule(String kind, String pattern, String problem, String remedy) {
      this(kind, Pattern.compile(expand(pattern), Pattern.DOTALL), problem, remedy);
    }

    /** Replaces the words that the patterns below use for the parts of an expression. */
    private static String expand(String pattern) {
      return pattern
          .replace("CONVERSION", "START(?:\\w+As|convertTo)\\((?:ARGUMENT,)?\\s*['\"]?")
          .replace("COUNT", "\\.(?:size|length)(?:\\(\\))?}")
          .replace("FLOAT", "(?:java.lang.)?[Ff]loat")
          .replace("WHOLE", "(?:java.\\w+.)?(?:int|long|short|Integer|Long|Short|BigInteger)")
          .replace("ARGUMENT", "(?:FUNCTION|'[^']*'|\"[^\"]*\"|[^{},])*+")
          .replace("ONLY_DATA", "(?=(?:[^{}]*START)*?[^{}]*DATA)(?:FUNCTION|[./_-])++")
          .replace("FUNCTION", Names.FUNCTION)
          .replace("DATA", Names.DATA)
          .replace("START", Names.START);
    }
  }

  private static final String RUNS_TEXT =
      "whoever writes a text in the message could use this step to read any secret, because ";

  private static final String DROPS_DECIMALS =
      "this conversion drops decimals, so 100.75 becomes 100";
  private static final String KEEP_DECIMALS =
      "Write ${minorUnits(${body[quantity]}, 0)}, which rejects decimals.";

  private static final List<Rule> REFUSED =
      List.of(
          new Rule(
              "simple",
              "START(?:properties|env|sysenv|sys|ref)[:.]ONLY_DATA[:}]|(?:STARTload\\(|^resource:)(?:\\w+:)*ONLY_DATA(?:\\)|$)",
              RUNS_TEXT + "the whole name of a setting, a bean or a file comes from the message",
              "Write a part of the name yourself, as in ${properties:price.${body[plan]}}, or use `choice`."),
          new Rule(
              "ref",
              "^ONLY_DATA$",
              RUNS_TEXT + "the whole name of a bean comes from the message",
              "Write a part of the name yourself, as in price-${body[plan]}, or use `choice`."),
          new Rule(
              "nested|(?i)header.Camel(LanguageScript|MetricsTags|SqlQuery|XsltStylesheet|XsltResourceUri)",
              "DATA",
              RUNS_TEXT + "that text is run as a template or a statement",
              "Keep each template or statement in the route or in a file, and pick one with `choice`."),
          new Rule(
              "xpath",
              ":(?:simple|properties)\\(\\s*+[^'\"]",
              RUNS_TEXT + "the argument of `simple` or `properties` is computed",
              "Write the argument in quotes."),
          new Rule(
              "simple",
              "START"
                  + upTo(
                      "FUNCTION|[^{}]",
                      "START\\w[^{}]*\\([^{}]*FUNCTION(?:[^{}'\"]|'[^{}']*'|\"[^{}\"]*\")*+['\"][^{}'\"]*DATA.*\\s\\?\\s"),
              RUNS_TEXT + "Camel runs a quoted value inside a function before `?`",
              "Remove the quotes around the value, or use `iif`."));

  private static final List<Rule> SURPRISING =
      List.of(
          new Rule(
              "simple",
              "DATA(?:[^{}()\\[?]|\\[[^\\]]*]|\\([^{}()]*\\))*?(?:[=!]=|[<>]|\\s(?:!?(?:in|contains|regex|startsWith|endsWith)|=~)\\s)[^{}?]*}",
              "a comparison inside ${…} is read as a part of the name, so the condition is never true",
              "Close the braces first: ${header.type} == 'refund'."),
          new Rule(
              "simple",
              "DATA(?:[^{}()\\[?]|\\[[^\\]]*])*?(?:\\*|\\s[/+%-]\\s)[^{}?]*}|^(?=DATA)FUNCTION(?:\\s*\\*\\s*|\\s\\+\\s)(?:[\\d.]+|FUNCTION)$",
              "`simple` does not calculate, so the result is null or a text",
              "Calculate in SQL. For cents, write ${minorUnits(${body[total]}, EUR)}."),
          new Rule(
              "simple",
              "START(?:replace|substring(?:After|Before|Between)?|contains|split|join|setHeader|setVariable|(?:list|map)(?:Add|Remove))\\((?:ARGUMENT,)+?\\s+[^\\s,)]",
              "in this function, a space after a comma becomes a part of the next value",
              "Leave out the spaces: ${replace('-','',${body[id]})}."),
          new Rule(
              "simple",
              "\\s\\?:\\s+['\"]?(?:-?[\\d.]*[1-9][\\d.]*|true)(?![\\w-])",
              "`?:` also replaces 0 and false with the default",
              "Write ${iif(${body[rate]} != null,${body[rate]},19)}."),
          new Rule(
              "simple",
              "\\s\\|\\|\\s+START.*\\s&&\\s+START",
              "Camel reads `A || B && C` from left to right, as `(A || B) && C`",
              "If that is what you mean, test C in a `filter` of its own. Otherwise, write `B && C || A`."),
          new Rule(
              "simple",
              "(?<!\":\\s{0,9})STARTiif\\((?:ARGUMENT,){1,2}\\s*['\"]",
              "`iif` keeps the quotes in its result",
              "Leave them out: ${iif(${body[total]} > 0,charge,refund)}."),
          new Rule(
              "simple",
              "START(?:int|integer|long):(?:body|header|variable|exchangeProperty)|STARTconvertTo\\((?:ARGUMENT,)?\\s*(?:int|long|Integer|Long)\\)",
              DROPS_DECIMALS,
              KEEP_DECIMALS),
          new Rule(
              "resultType=(java.lang.)?(int|long|Integer|Long)",
              "^START(?:body|header|variable|exchangeProperty)(?![^{}]*COUNT)",
              DROPS_DECIMALS,
              KEEP_DECIMALS),
          new Rule(
              "simple",
              "START"
                  + upTo(
                      "FUNCTION|[^{}?]",
                      "\\s(?:[<>]=?\\s|[!=]=\\s+[\\d-])(?:FUNCTION|[^{}?])*+(?<=\\s)\\?\\s"),
              "a comparison before `?` drops decimals, so 100.75 > 100 is false",
              "Write ${iif(${body[total]} > 100,large,small)}."),
          new Rule(
              "simple",
              "(?:STARTsplit\\((?:ARGUMENT,)?|\\.split\\()\\s*['\"]?[|.]+['\"]?\\)",
              "the separator is a regular expression, in which `|` and `.` have a special meaning",
              "Write [|] or [.]."));

  private static final String ROUNDS =
      "a Float keeps only seven digits, so 131072.01 becomes 131072.02";
  private static final String KEEP_DIGITS = "Leave the type out, or write java.math.BigDecimal.";

  /** Twinbox 0.10.0 accepted these conversions without a warning, so they get only a note. */
  private static final List<Rule> INEXACT =
      List.of(
          new Rule("simple", "CONVERSIONFLOAT['\"]?\\s*\\)", ROUNDS, KEEP_DIGITS),
          new Rule(Rule.expand("type=FLOAT"), "", ROUNDS, KEEP_DIGITS),
          new Rule("simple", "CONVERSIONWHOLE['\"]?\\s*\\)", DROPS_DECIMALS, KEEP_DECIMALS),
          new Rule(
              Rule.expand("type=WHOLE"), "^DATA(?![^{}]*COUNT)", DROPS_DECIMALS, KEEP_DECIMALS));

  private static final Pattern ONLY_DATA = Pattern.compile(Rule.expand("ONLY_DATA"));

  private final CamelContext camel;
  private final List<Finding> mistakes;
  private final List<Finding> warnings;

  /** The expressions that the routes assign to each variable and property. */
  private final Multimap<String, String> assigned = LinkedHashMultimap.create();

  ExpressionCheck(
      CamelContext camel, ReachableRoutes part, List<Finding> mistakes, List<Finding> warnings) {
    this.camel = camel;
    this.mistakes = mistakes;
    this.warnings = warnings;
    for (ProcessorDefinition<?> step : Steps.of(part.routes())) {
      Steps.assignments(step).forEach((name, value) -> assigned.put(name, origin(value)));
      if (step instanceof ToDefinition to && to.getVariableReceive() != null) {
        assigned.put("variable." + to.getVariableReceive(), "${body}");
      }
    }
    // A header that the route has not set yet may be an attribute of the message.
    assigned.keySet().removeIf(name -> name.startsWith("header."));
  }

  /** Works like {@code (?:part)*?end}, which would overflow the stack on a long expression. */
  private static String upTo(String part, String end) {
    return "(?:(?!%2$s)(?:%1$s))*+%2$s".formatted(part, end);
  }

  /** Returns what a value is made of. Assumes that a language such as XPath reads the body. */
  private static String origin(ExpressionDefinition value) {
    return value != null && value.getLanguage().equals("constant")
        ? "constant"
        : Steps.asSimple(value).orElse("${body}");
  }

  void check(ProcessorDefinition<?> step) {
    BiFunction<String, String, Finding> at = (problem, remedy) -> Finding.at(step, problem, remedy);
    for (ExpressionDefinition value : Steps.expressions(step)) {
      check(value.getLanguage(), Steps.text(value), at);
      if (value instanceof SimpleExpression simple) {
        check("true".equals(simple.getNested()) ? "nested" : "", Steps.text(value), at);
        check("resultType=" + simple.getResultTypeName(), Steps.text(value), at);
      } else if (value instanceof TokenizerExpression tokenize && tokenize.getToken() != null) {
        check("simple", "${split(%s)}".formatted(tokenize.getToken()), at);
      }
    }
    Steps.conversions(step).forEach((type, value) -> check("type=" + type, value, at));
    Steps.assignments(step).forEach((name, value) -> check(name, origin(value), at));
    if (step instanceof SplitDefinition) {
      noteChange("this `split` finds no list", at);
    }
  }

  void check(Statement statement) {
    for (Placeholder value : statement.placeholders().all()) {
      BiFunction<String, String, Finding> at =
          (problem, remedy) -> statement.at(value.start(), problem, remedy);
      String text = Objects.toString(value.name(), "");
      check("simple", text, at);
      if (text.matches("\\$\\{(body\\[|header|variable\\.(?!re(quest|sponse))).*")) {
        noteChange(text + " is missing", at);
      }
    }
  }

  private void noteChange(String condition, BiFunction<String, String, Finding> at) {
    if (StrictMode.isOn(camel) && !Edition.includes(camel, Edition.V0_10)) {
      String change = "with twinbox.edition=0.10, the message fails if " + condition;
      String remedy = "If that is expected, put ${optional(…)} around the value.";
      warnings.add(at.apply(change, remedy).asNoteInEveryEdition());
    }
  }

  private void check(String kind, String text, BiFunction<String, String, Finding> at) {
    // A variable may hold the route's own text. If it has several values, assume the worst.
    String expanded = text;
    for (String name : assigned.keySet()) {
      if (assigned.get(name).stream().noneMatch(ONLY_DATA.asMatchPredicate())) {
        expanded = expanded.replace("${" + name + "}", String.join("", assigned.get(name)));
      }
    }
    mistakes.addAll(find(REFUSED, kind, expanded, at));
    if (StrictMode.isOn(camel)) {
      find(SURPRISING, kind, camel.resolvePropertyPlaceholders(text), at)
          .forEach(warning -> warnings.add(warning.asNoteBefore(Edition.V0_10)));
      find(INEXACT, kind, text, at).stream()
          .filter(note -> !warnings.contains(note.asNoteBefore(Edition.V0_10)))
          .forEach(note -> warnings.add(note.asNoteInEveryEdition()));
    }
  }

  private static List<Finding> find(
      List<Rule> rules, String kind, String text, BiFunction<String, String, Finding> at) {
    List<Finding> findings = new ArrayList<>();
    for (Rule rule : rules) {
      if (kind.matches(rule.kind) && rule.pattern.matcher(text).find()) {
        findings.add(at.apply(rule.problem, rule.remedy));
      }
    }
    return findings;
  }
}
