package io.twinbox.expression;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a value inside the name of a setting or a file, as in <code>
 * ${properties:price.${body[plan]}}</code>. Camel would read the value's braces as another setting,
 * its colon as a default, and its dots as the parent folder.
 */
public final class Names {

  public static final String START = "\\$(?:simple)?\\{";

  /** Matches one <code>${…}</code> of Camel's Simple language, with those that are nested in it. */
  public static final String FUNCTION = function(5);

  /** Matches the start of a function that reads from the message. */
  public static final String DATA =
      START + "(?:\\w+:)?(?:\\w*[bB]ody|header|variable|exchange|in\\.)";

  /** The internal functions that {@link #confine} puts around each value. */
  static final String SETTING_PART = "settingPart";

  static final String FILE_PART = "filePart";

  private static final Pattern NAME =
      Pattern.compile(
          "(%1$sproperties)(?:Exist)?:(?:%2$s|[^{}:])*+|(?:%1$sload\\(|^resource:)(?:%2$s|[^{}])*+"
              .formatted(START, FUNCTION));
  private static final Pattern VALUE = Pattern.compile("(?!^)" + FUNCTION);
  private static final Pattern READS_MESSAGE = Pattern.compile(DATA);
  private static final Pattern SETTING_SYNTAX =
      Pattern.compile("[{}:\\\\]|@@|^[!?]|\\?(?=nested=)");
  private static final Pattern FILE_SYNTAX = Pattern.compile(SETTING_SYNTAX + "|[?%]|\\.\\.");

  private Names() {}

  private static String function(int depth) {
    return START + "(?:" + (depth == 0 ? "" : function(depth - 1) + "|") + "[^{}])*+}";
  }

  /** Rewrites an expression, so that each value in a name passes through {@link #asPart}. */
  public static String confine(String expression) {
    return NAME.matcher(expression)
        .replaceAll(name ->
            Matcher.quoteReplacement(
                VALUE
                    .matcher(name.group())
                    .replaceAll(value ->
                        READS_MESSAGE.matcher(value.group()).find()
                            ? "\\${" + (name.group(1) == null ? FILE_PART : SETTING_PART) + "($0)}"
                            : "$0")));
  }

  /**
   * Replaces the characters of a message's value that Camel would read as syntax, such as braces.
   * The name then matches nothing, instead of a setting or a file that the route did not intend.
   */
  static String asPart(String function, String value) {
    Pattern syntax = function.equals(FILE_PART) ? FILE_SYNTAX : SETTING_SYNTAX;
    return value == null ? null : syntax.matcher(value).replaceAll("\uFFFD");
  }
}
