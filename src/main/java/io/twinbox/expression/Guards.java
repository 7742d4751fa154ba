package io.twinbox.expression;

import io.twinbox.expression.Expr.Call;
import io.twinbox.expression.Expr.Operation;
import io.twinbox.expression.Expr.Sequence;
import io.twinbox.expression.Expr.Setting;
import io.twinbox.expression.Expr.Text;
import java.util.regex.Pattern;

/**
 * Puts an internal function around each value that Camel could misread.
 *
 * <ul>
 *   <li>In the name of a setting or a file, as in <code>${properties:price.${body[plan]}}</code>,
 *       Camel would read a value's braces as another setting, its colon as a default, and its dots
 *       as the parent folder. Such characters are replaced, so that the name matches nothing.
 *   <li>A value that is a condition by itself counts as true even if it is 0 or "N".
 * </ul>
 */
final class Guards {

  private static final Pattern SETTING_SYNTAX =
      Pattern.compile("[{}:\\\\]|@@|^[!?]|\\?(?=nested=)");
  private static final Pattern FILE_SYNTAX = Pattern.compile(SETTING_SYNTAX + "|[?%]|\\.\\.");
  private static final Pattern MEANS_NO = Pattern.compile("(?i)-?0(\\.0*)?|no?|f|off");

  private Guards() {}

  static String inTemplate(String text) {
    return guard(Expr.of(text), text.startsWith("resource:") ? "filePart" : null);
  }

  static String inCondition(String text) {
    return text.startsWith("resource:") ? inTemplate(text) : guard(Expr.condition(text), "isSet");
  }

  private static String guard(Expr value, String function) {
    boolean passesOn =
        "isSet".equals(function) ? value.is("&&", "||", "?:") : value instanceof Sequence;
    boolean isValue =
        !(value instanceof Text || value instanceof Sequence)
            && !(value instanceof Operation && "isSet".equals(function));
    if (function != null && isValue && needsGuard(value, function)) {
      return "${%s(%s)}".formatted(function, guard(value, null));
    }
    StringBuilder text = new StringBuilder();
    int end = 0;
    for (Expr part : value.parts()) {
      int start = value.source().indexOf(part.source(), end);
      text.append(value.source(), end, start)
          .append(guard(part, passesOn ? function : functionFor(value, part)));
      end = start + part.source().length();
    }
    return text + value.source().substring(end);
  }

  /** A setting is guarded as a condition, because it can be 0, but is trusted inside a name. */
  private static boolean needsGuard(Expr value, String function) {
    boolean isSetting = value instanceof Setting;
    return !value.reads().isEmpty()
        || value.has("exchange")
        || (function.equals("isSet") ? isSetting : !isSetting);
  }

  private static String functionFor(Expr outer, Expr part) {
    return switch (outer) {
      case Setting setting when setting.kind().startsWith("prop") && setting.name().equals(part) ->
          "settingPart";
      case Call call when call.is("load") -> "filePart";
      default -> null;
    };
  }

  static Object inSettingName(String value) {
    return value == null ? null : SETTING_SYNTAX.matcher(value).replaceAll("\uFFFD");
  }

  static Object inFileName(String value) {
    return value == null ? null : FILE_SYNTAX.matcher(value).replaceAll("\uFFFD");
  }

  static Object withOneReading(Object value) {
    if ((value instanceof Number || value instanceof String)
        && MEANS_NO.matcher(value.toString().strip()).matches()) {
      throw new IllegalArgumentException(
          "A value that is a condition by itself is 0 or a text such as `N`, which Camel takes for true. To test a flag, compare it, as in == 1 or == 'Y'. To test that the value exists, write != null");
    }
    return value;
  }
}
