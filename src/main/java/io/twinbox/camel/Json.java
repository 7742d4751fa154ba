package io.twinbox.camel;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.camel.Piece.Derived;
import io.twinbox.camel.Piece.Kind;
import io.twinbox.camel.Piece.Own;
import io.twinbox.camel.Piece.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** In a string of JSON, a value is text. Anywhere else, it must be one JSON value. */
final class Json {

  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final Pattern START = Pattern.compile("\\s*[\\[{][\\s\\[{,\\d_]*\"");
  private static final Pattern TOKEN = Pattern.compile("\"|\\\\[^\\x00-\\x1f]?|[^\"\\\\]+");
  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f]");
  private static final Pattern PART_OF_A_VALUE = Pattern.compile("[\\w.+-]*|,");

  private final List<Piece> written = new ArrayList<>();

  /** The pieces of the string that is open, or null. */
  private List<Piece> string;

  /** The name of the member that the open string is the value of, or empty. */
  private String name = "";

  private String lastToken = "";

  /** The index of a missing value that is all that a member has so far, or -1. */
  private int missing = -1;

  /** A piece that is no value by itself, such as the cents in {@code 1.${body[cents]}}. */
  private Value incomplete;

  private Json() {}

  /** Whether a text is JSON, or its beginning, whatever its Content-Type says. */
  static boolean begins(String outline) {
    return START.matcher(outline).lookingAt();
  }

  static boolean isWhole(String outline) {
    String text = outline.stripTrailing();
    return begins(text) && (text.endsWith("}") || text.endsWith("]"));
  }

  static String write(Text text) {
    return Text.join(escape(text.pieces()));
  }

  static List<Piece> escape(List<Piece> pieces) {
    Json json = new Json();
    pieces.forEach(json::add);
    json.closeString();
    if (json.incomplete != null && parse(Text.join(json.written)).isEmpty()) {
      throw notOneValue(json.incomplete);
    }
    return json.written;
  }

  private void add(Piece piece) {
    if (piece instanceof Own) {
      TOKEN.matcher(piece.raw()).results().forEach(token -> addToken(token.group()));
    } else if (string != null) {
      if (!string.isEmpty() && string.get(string.size() - 1).equals(new Own("\\"))) {
        throw new IllegalArgumentException(
            "A JSON template has a backslash right before a value. Write two, or none");
      }
      string.add(piece);
    } else if (piece instanceof Text text) {
      text.pieces().forEach(this::add);
    } else if (piece instanceof Derived derived) {
      add(derived.in(Json::write));
    } else {
      addValue((Value) piece);
    }
  }

  private void addToken(String token) {
    if (string != null && !token.equals("\"")) {
      // Camel has turned each \n of the template into a line break.
      String text =
          CONTROL.matcher(token).replaceAll(c -> Matcher.quoteReplacement(quote(c.group())));
      string.add(new Own(text));
      return;
    }
    if (string != null) {
      closeString();
    } else if (token.equals("\"")) {
      string = new ArrayList<>();
      name = lastToken.equals(":") ? name : "";
    }
    written.add(new Own(token));
    if (!token.isBlank()) {
      lastToken = token.strip();
      if (missing >= 0 && (lastToken.startsWith(",") || lastToken.startsWith("}"))) {
        written.set(missing, new Value("null", Kind.PLAIN));
      }
      missing = -1;
    }
  }

  private void closeString() {
    if (string != null) {
      written.addAll(Text.field(name, string, Json::unescape, (piece, text) -> quote(text)));
      name = Text.outline(string);
      string = null;
    }
  }

  private void addValue(Value value) {
    String json = json(value);
    if (json.isEmpty()) {
      // A variable that collects items starts empty.
      if (lastToken.endsWith(":") || lastToken.endsWith(",")) {
        incomplete = value;
        missing = value.object() == null && lastToken.endsWith(":") ? written.size() : -1;
      }
    } else {
      if (parse(json).size() != 1) {
        if (!PART_OF_A_VALUE.matcher(json).matches()) {
          throw notOneValue(value);
        }
        incomplete = value;
      }
      lastToken = "_";
      missing = -1;
    }
    written.add(new Value(json, Kind.PLAIN));
  }

  /** A list of numbers is JSON as Java prints it, and a repeated request keeps those spaces. */
  private static String json(Value value) {
    if (!(value.object() instanceof Map || value.object() instanceof Collection)) {
      return value.raw();
    }
    try {
      String json = MAPPER.writeValueAsString(value.object());
      return parse(json).equals(parse(value.raw())) ? value.raw() : json;
    } catch (JsonProcessingException e) {
      throw notOneValue(value);
    }
  }

  /** Returns the values in a text, or none if it is not JSON. */
  private static List<JsonNode> parse(String text) {
    List<JsonNode> values = new ArrayList<>();
    try (var parser = MAPPER.createParser(text)) {
      while (parser.nextToken() != null) {
        values.add(MAPPER.readTree(parser));
      }
      return values;
    } catch (IOException e) {
      return List.of();
    }
  }

  private static IllegalArgumentException notOneValue(Value value) {
    return new IllegalArgumentException(
        "In a JSON template, %s has no quotes around it, and is not one JSON value. If it is text, put it in quotes"
            .formatted(value.source()));
  }

  private static String quote(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  /** Only quotes, backslashes and spaces tell where in its content a value is. */
  private static String unescape(String token) {
    return token.matches("\\\\[\"\\\\]") ? token.substring(1) : token.replaceAll("\\\\[nrt]", " ");
  }
}
