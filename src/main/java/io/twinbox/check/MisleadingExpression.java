package io.twinbox.check;

import io.twinbox.expression.Expr;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.camel.Steps;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.UnmarshalDefinition;
import org.apache.camel.model.dataformat.JsonDataFormat;
import org.apache.camel.model.language.TokenizerExpression;

/**
 * An expression does not mean what it seems to, such as a calculation, or a comparison inside the
 * braces.
 *
 * <pre>{@code
 * refused handler: setHeader: {name: total, simple: "${body[cents]} / 100"}
 * accepted handler: setHeader: {name: total, simple: "${body[cents]} cents"}
 * }</pre>
 */
final class MisleadingExpression implements Rule.Waivable {

  private static final String NO_CALCULATION =
      "`simple` does not calculate, so the result is null or a text";
  private static final String CALCULATE_IN_SQL =
      "Calculate in SQL. For cents, write ${minorUnits(${body[total]}, EUR)}. To print a sign, write it as in ${val(+)}.";

  /** Matches a template that is only a calculation, where $ stands for a value. */
  private static final Pattern CALCULATION =
      Pattern.compile("[$\\d.]+(\\s*\\*\\s*|\\s\\+\\s)[$\\d.]+|\\$\\s[/%-]\\s[\\d.]+");

  @Override
  public void steps(LoadedSteps loaded, Report report) {
    report.forEachExpression(loaded, (text, place) -> check(text, place));
    for (ProcessorDefinition<?> step : loaded.steps()) {
      Steps.expressions(step).stream()
          .filter(TokenizerExpression.class::isInstance)
          .forEach(it ->
              checkSeparator(
                  String.valueOf(((TokenizerExpression) it).getToken()), report.at(step)));
      if (step instanceof UnmarshalDefinition parse
          && parse.getDataFormatType() instanceof JsonDataFormat json
          && String.valueOf(json.getUnmarshalTypeName())
              .matches("java.\\w+.(Float|Short|Integer|Long|BigInteger)")) {
        report
            .at(step)
            .add(
                "this type can drop digits of the number",
                "Leave it out. To get that type, add `convertBodyTo`, which fails instead.");
      }
    }
  }

  private static void check(String text, Report.Place place) {
    Expr tree = Expr.of(text);
    if (tree.all(Expr.Sequence.class).anyMatch(MisleadingExpression::isCalculation)) {
      place.add(NO_CALCULATION, CALCULATE_IN_SQL);
    }
    if (Expr.condition(text)
        .all()
        .anyMatch(it ->
            it.is("&&")
                && it.parts().getFirst().is("||")
                && !it.parts().getLast().reads().isEmpty())) {
      place.add(
          "Camel reads `A || B && C` from left to right, as `(A || B) && C`",
          "If that is what you mean, test C in a `filter` of its own. Otherwise, write `B && C || A`.");
    }
    tree.all(Expr.Read.class)
        .flatMap(it -> it.path().stream())
        .filter(it -> it.is(""))
        .forEach(it -> checkEndOfName(it.source(), place));
    tree.all().forEach(part -> checkArguments(part, place));
    String before = "";
    for (Expr piece : tree.pieces()) {
      // In JSON, the quotes are meant.
      if (!before.stripTrailing().endsWith("\":")
          && piece
              .all()
              .anyMatch(it ->
                  it.is("iif")
                      && it.parts().stream()
                          .skip(1)
                          .anyMatch(result -> result.source().matches("(?s)\\s*['\"].*")))) {
        place.add(
            "`iif` keeps the quotes in its result",
            "Leave them out: ${iif(${body[total]} > 0,charge,refund)}.");
      }
      // A whole text such as ${header.n}++ is meant as an increment.
      if (piece instanceof Expr.Text
          && !before.isEmpty()
          && piece.source().matches("(?s)(--|\\+\\+)( .*)?")
          && (tree.pieces().size() > 2
              || piece.source().length() > 2
              || tree.reads().contains("body"))) {
        String signs = piece.source().substring(0, 2);
        place.add(
            "Camel treats `%s` as arithmetic, and changes the number by 1"
                .formatted(before + signs),
            "To print the two signs, write ${val(%s)}.".formatted(signs));
      }
      before = piece.source();
    }
  }

  private static boolean isCalculation(Expr text) {
    String outline =
        text.pieces().stream()
            .map(it -> it instanceof Expr.Text ? it.source() : "$")
            .collect(Collectors.joining())
            .strip();
    // Without spaces, a slash usually belongs to a key or a path.
    return outline.equals("$/100")
        ? text.reads().contains("body")
        : !text.reads().isEmpty() && CALCULATION.matcher(outline).matches();
  }

  private static void checkEndOfName(String rest, Report.Place place) {
    if (rest.matches(
        "[^?]*([=!]=|[<>]|\\s(!?(in|contains|regex|startsWith|endsWith)|=~)\\s)[^?]*")) {
      place.add(
          "a comparison inside ${…} is read as a part of the name, so the condition is never true",
          "Close the braces first: ${header.type} == 'refund'.");
    } else if (rest.matches("[^?]*(\\*|\\s[/+%-]\\s)[^?]*")) {
      place.add(NO_CALCULATION, CALCULATE_IN_SQL);
    }
  }

  private static void checkArguments(Expr part, Report.Place place) {
    if (part.is("?")
        && part.parts()
            .getFirst()
            .all(Expr.Operation.class)
            .anyMatch(Expr.Operation::comparesNumbers)) {
      place.add(
          "a comparison before `?` is made with whole numbers, so 100.75 > 100 is false, and '007' equals '7'",
          "Write ${iif(${body[total]} > 100,large,small)}.");
    } else if (part instanceof Expr.Call call
        && call.is(
            "replace",
            "substring",
            "substringAfter",
            "substringBefore",
            "substringBetween",
            "contains",
            "split",
            "join",
            "setHeader",
            "setVariable",
            "listAdd",
            "listRemove",
            "mapAdd",
            "mapRemove")
        && call.arguments().stream()
            .skip(1)
            .anyMatch(it -> it.source().startsWith(" ") && !it.source().isBlank())) {
      place.add(
          "in this function, a space after a comma becomes a part of the next value",
          "Leave out the spaces: ${replace('-','',${body[id]})}.");
    }
    if (part instanceof Expr.Setting setting && !(setting.fallback() instanceof Expr.Text)) {
      place.add(
          "a setting's default is not evaluated, so the result would be its text",
          "Write ${properties:NAME:} ?: ${body[name]}.");
    }
    if (part instanceof Expr.Call call
        && call.is("replace")
        && call.arguments().stream().limit(2).anyMatch(it -> !it.reads().isEmpty())) {
      place.add(
          "`replace` takes its first two arguments as they are written",
          "Write a template, such as `Dear ${body[name]}`, or replace in SQL.");
    }
    if (part.is("split")) {
      part.parts().forEach(it -> checkSeparator(it.unquoted(), place));
    }
  }

  private static void checkSeparator(String separator, Report.Place place) {
    if (separator.matches("[|.]+")) {
      place.add(
          "the separator is a regular expression, in which `|` and `.` have a special meaning",
          "Write [|] or [.].");
    }
  }
}
