package io.twinbox.route;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Names;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.sql.SqlParameters.Placeholder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.UnmarshalDefinition;
import org.apache.camel.model.dataformat.JsonDataFormat;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.model.language.TokenizerExpression;

/** Finds expressions that would run a message's text, or that do not mean what they seem to. */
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
              "Calculate in SQL. For cents, write ${minorUnits(${body[total]}, EUR)}. To print the sign, write ${val(+)}."),
          new Rule(
              "simple",
              "START(?:replace|substring(?:After|Before|Between)?|contains|split|join|setHeader|setVariable|(?:list|map)(?:Add|Remove))\\((?:ARGUMENT,)+?\\s+[^\\s,)]",
              "in this function, a space after a comma becomes a part of the next value",
              "Leave out the spaces: ${replace('-','',${body[id]})}."),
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
              "START"
                  + upTo(
                      "FUNCTION|[^{}?]",
                      "\\s(?:[<>]=?\\s|[!=]=\\s+(?:[\\d-]|['\"]\\d+['\"]))(?:FUNCTION|[^{}?])*+(?<=\\s)\\?\\s"),
              "a comparison before `?` is made with whole numbers, so 100.75 > 100 is false, and '007' equals '7'",
              "Write ${iif(${body[total]} > 100,large,small)}."),
          new Rule(
              "simple",
              "(?:STARTsplit\\((?:ARGUMENT,)?|\\.split\\()\\s*['\"]?[|.]+['\"]?\\)",
              "the separator is a regular expression, in which `|` and `.` have a special meaning",
              "Write [|] or [.]."),
          new Rule(
              "unmarshalType",
              "^java.\\w+.(Float|Short|Integer|Long|BigInteger)$",
              "this type can drop digits of the number",
              "Leave it out. To get that type, add `convertBodyTo`, which fails instead."));

  private static final Pattern ONLY_DATA = Pattern.compile(Rule.expand("ONLY_DATA"));

  private final CamelContext camel;
  private final List<Finding> mistakes;

  /** The expressions that the routes assign to each variable and property. */
  private final Multimap<String, String> assigned = LinkedHashMultimap.create();

  ExpressionCheck(CamelContext camel, ReachableRoutes part, List<Finding> mistakes) {
    this.camel = camel;
    this.mistakes = mistakes;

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

      } else if (value instanceof TokenizerExpression tokenize && tokenize.getToken() != null) {
        check("simple", "${split(%s)}".formatted(tokenize.getToken()), at);
      }
    }

    if (step instanceof UnmarshalDefinition parse
        && parse.getDataFormatType() instanceof JsonDataFormat json) {
      check("unmarshalType", Objects.toString(json.getUnmarshalTypeName(), ""), at);
    }
    Steps.assignments(step).forEach((name, value) -> check(name, origin(value), at));
  }

  void check(Statement statement) {
    for (Placeholder value : statement.placeholders().all()) {
      BiFunction<String, String, Finding> at =
          (problem, remedy) -> statement.at(value.start(), problem, remedy);
      check("simple", Objects.toString(value.name(), ""), at);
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
    mistakes.addAll(find(SURPRISING, kind, camel.resolvePropertyPlaceholders(text), at));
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
