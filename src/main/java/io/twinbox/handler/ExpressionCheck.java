package io.twinbox.handler;

import io.twinbox.config.Edition;
import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.camel.StrictMode;
import io.twinbox.handler.template.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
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
          .replace("ARGUMENT", "(?:FUNCTION|'[^']*'|\"[^\"]*\"|[^{},])*+")
          .replace("ONLY_DATA", "(?=(?:[^{}]*START)*?[^{}]*DATA)(?:FUNCTION|[./_-])++")
          .replace("FUNCTION", Names.FUNCTION)
          .replace("DATA", Names.DATA)
          .replace("START", Names.START);
    }
  }

  private static final String RUNS_TEXT =
      "whoever writes a text in the message could use this step to read any secret, because ";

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
              "nested|(?i)header.Camel(LanguageScript|SqlQuery|XsltStylesheet|XsltResourceUri)",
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
              "START\\w[^{}]*\\([^{}]*FUNCTION(?:[^{}'\"]|'[^{}']*'|\"[^{}\"]*\")*+['\"][^{}'\"]*DATA.*\\s\\?\\s",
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
              "DATA(?:[^{}()\\[?]|\\[[^\\]]*])*?(?:\\*|\\s[/+%-]\\s)[^{}?]*}|^(?=DATA)FUNCTION\\s*\\*\\s*(?:[\\d.]+|FUNCTION)$",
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
              "\\s\\|\\|\\s.*\\s&&\\s",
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
              "this conversion drops decimals, so 100.75 becomes 100",
              "Write ${minorUnits(${body[quantity]}, 0)}, which rejects decimals."),
          new Rule(
              "simple",
              "START(?:FUNCTION|[^{}?])*?\\s(?:[<>]=?\\s|[!=]=\\s+[\\d-])(?:FUNCTION|[^{}?])*+(?<=\\s)\\?\\s",
              "a comparison before `?` drops decimals, so 100.75 > 100 is false",
              "Write ${iif(${body[total]} > 100,large,small)}."),
          new Rule(
              "simple",
              "(?:STARTsplit\\((?:ARGUMENT,)?|\\.split\\()\\s*['\"]?[|.]+['\"]?\\)",
              "the separator is a regular expression, in which `|` and `.` have a special meaning",
              "Write [|] or [.]."));

  private static final Pattern VARIABLE = Pattern.compile("\\{variable\\.([\\w-]+)[}\\[.?]");

  private final CamelContext camel;
  private final String sources;
  private final List<Finding> mistakes;
  private final List<Finding> warnings;

  /** Tells for each variable and property whether the route sets it to nothing but constants. */
  private final Map<String, Boolean> isConstant = new HashMap<>();

  ExpressionCheck(
      CamelContext camel, ReachableRoutes part, List<Finding> mistakes, List<Finding> warnings) {
    this.camel = camel;
    this.mistakes = mistakes;
    this.warnings = warnings;
    sources = part.files().stream().map(file -> file.source().text()).toList().toString();
    for (ProcessorDefinition<?> step : Steps.of(part.routes())) {
      Steps.assignments(step)
          .forEach((name, value) -> isConstant.merge(name, isConstant(value), Boolean::logicalAnd));
      if (step instanceof ToDefinition to && to.getVariableReceive() != null) {
        isConstant.put("variable." + to.getVariableReceive(), false);
      }
    }
    // A header that the route has not set yet may be an attribute of the message.
    isConstant.keySet().removeIf(name -> name.startsWith("header."));
  }

  private static boolean isConstant(ExpressionDefinition value) {
    return !Steps.text(value).isEmpty() && Steps.constant(value) != null;
  }

  void check(ProcessorDefinition<?> step) {
    BiFunction<String, String, Finding> at = (problem, remedy) -> Finding.at(step, problem, remedy);
    for (ExpressionDefinition value : Steps.expressions(step)) {
      check(value.getLanguage(), Steps.text(value), at);
      if (value instanceof SimpleExpression simple && "true".equals(simple.getNested())) {
        check("nested", Steps.text(value), at);
      } else if (value instanceof TokenizerExpression tokenize && tokenize.getToken() != null) {
        check("simple", "${split(%s)}".formatted(tokenize.getToken()), at);
      }
    }
    // Assume that an expression in another language reads the body.
    Steps.assignments(step)
        .forEach((name, value) -> check(name, Steps.asSimple(value).orElse("${body}"), at));
  }

  void check(Statement statement) {
    statement.placeholders().all().stream()
        .filter(value -> value.name() != null)
        .forEach(
            value ->
                check(
                    "simple",
                    value.name(),
                    (problem, remedy) -> statement.at(value.start(), problem, remedy)));
  }

  private void check(String kind, String written, BiFunction<String, String, Finding> at) {
    String text = written;
    for (Map.Entry<String, Boolean> name : isConstant.entrySet()) {
      text = name.getValue() ? text.replace("${" + name.getKey() + "}", "own") : text;
    }
    mistakes.addAll(find(REFUSED, kind, text, at));
    if (StrictMode.isOn(camel)) {
      List<Finding> found = find(SURPRISING, kind, camel.resolvePropertyPlaceholders(written), at);
      for (Matcher use = VARIABLE.matcher(written); use.find(); ) {
        if (kind.equals("simple") && !mayBeSet(use.group(1))) {
          String problem = "no step sets the variable `%s`, so it is null";
          found.add(at.apply(problem.formatted(use.group(1)), "Correct its name."));
        }
      }
      found.forEach(warning -> warnings.add(warning.asNoteBefore(Edition.V0_10)));
    }
  }

  /** There are many ways to set a variable, so any other mention of its name in a route counts. */
  private boolean mayBeSet(String variable) {
    return variable.matches("request|response")
        || isConstant.containsKey("variable." + variable)
        || Pattern.compile("(?<!variable\\.)\\b" + variable + "\\b").matcher(sources).find();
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
