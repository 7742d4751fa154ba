package io.twinbox.expression;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.twinbox.expression.Format.Place;
import io.twinbox.expression.Piece.Value;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Pattern;

/** Escapes the values in a JSON template. A value outside quotes must be one valid JSON value. */
public final class Json {

  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** Matches the start of a template that looks like JSON, where _ stands for an inserted value. */
  private static final Pattern START = Pattern.compile("[\\s,_]*[\\[{][\\s\\[{,\\d_]*\"");

  private static final Pattern STRING = Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?");
  private static final Pattern BETWEEN_STRINGS =
      Pattern.compile("(?:[\\s\\[\\]{},:_\\d.eE+-]|true|false|null)*+");

  private Json() {}

  public static boolean begins(String outline) {
    return START.matcher(outline).lookingAt();
  }

  public static boolean is(String outline) {
    return begins(outline)
        && BETWEEN_STRINGS.matcher(STRING.matcher(outline).replaceAll("")).matches();
  }

  static boolean isInString(Place place) {
    return strings(place.before()).length % 2 == 0;
  }

  /**
   * Splits JSON at the quotes that begin and end its strings. Escaped quotes and backslashes are
   * first replaced by control characters, so that they cause no split.
   */
  private static String[] strings(String json) {
    return json.replace("\\\\", "\1").replace("\\\"", "\2").split("\"", -1);
  }

  private static String unescape(String string) {
    return string.replaceAll("\\\\[nrt]", " ").replace('\1', '\\').replace('\2', '"');
  }

  /** Escapes line breaks in JSON strings again, because Camel unescapes each \n in a template. */
  static String escapeLineBreaks(String text, Place place) {
    if (text.chars().allMatch(c -> c >= ' ')) {
      return text;
    }
    String[] parts = strings(text);
    for (int i = isInString(place) ? 0 : 1; i < parts.length; i += 2) {
      parts[i] = parts[i].replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t");
    }
    return String.join("\"", parts).replace("\1", "\\\\").replace("\2", "\\\"");
  }

  static String escape(Piece piece, Place place) {
    String[] parts = strings(place.before());
    int last = parts.length - 1;
    if (last % 2 == 0) {
      return oneValue(piece instanceof Value v ? v : new Value(piece.text(), ""), place);
    }
    if (parts[last].endsWith("\\")) {
      throw new IllegalArgumentException(
          "A JSON template has a backslash right before a value. Write two, or none");
    }
    String name = last > 1 && parts[last - 1].strip().equals(":") ? parts[last - 2] : "";
    String text =
        Format.inField(name, piece, unescape(parts[last]), unescape(strings(place.after())[0]));
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  private static String oneValue(Value value, Place place) {
    String text = value.text();
    boolean isMember = place.before().stripTrailing().endsWith(":") && endsHere(place);
    if (value.object() instanceof Map || value.object() instanceof Collection) {
      // Prefer toString() if it gives the same JSON, such as [1, 2]. Older versions sent that text,
      // and a request must not change when it is retried after an upgrade.
      return parse(text).equals(parse(write(value.object()))) ? text : write(value.object());
    }
    if (text.isEmpty() && isMember && value.object() == null) {
      return "null";
    }
    boolean isAllowed =
        text.matches(",?")
            // Allow "" and "," unquoted, because a loop may insert them to separate array items.
            ? !isMember
            : !parse(text).isMissingNode() || isFraction(text, place) || areItems(value, place);
    if (!isAllowed) {
      throw new IllegalArgumentException(
          "In a JSON template, %s has no quotes around it, and is not one JSON value. If it is text, put it in quotes"
              .formatted(value.source().source()));
    }
    return text;
  }

  private static boolean endsHere(Place place) {
    return place.after().matches("(?s)\\s*([,}].*)?");
  }

  private static boolean isFraction(String text, Place place) {
    return place.before().endsWith(".") && text.matches("\\d+");
  }

  /** Returns whether the value supplies the items of a JSON array, as 1,2 does in [1,2]. */
  private static boolean areItems(Value value, Place place) {
    boolean isField =
        value.source() instanceof Expr.Read read
            && read.isField()
            && !read.source().equals("${body}");
    boolean areObjects =
        value.text().startsWith("{") && !isField && !(value.source() instanceof Expr.Text);
    return place.before().stripTrailing().endsWith("[")
        && (areObjects || value.source().is("join"))
        && parse("[" + value.text().replaceFirst(",\\s*\\z", "") + "]").isArray();
  }

  private static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance();
    }
  }

  private static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("A value cannot be written as JSON", e);
    }
  }
}
