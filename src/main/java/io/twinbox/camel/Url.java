package io.twinbox.camel;

import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import io.twinbox.camel.Piece.Derived;
import io.twinbox.camel.Piece.Kind;
import io.twinbox.camel.Piece.Own;
import io.twinbox.camel.Piece.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps a value within one segment of a path, or one field of a query or a form. */
final class Url {

  // Characters without a meaning in their place stay, so that repeated requests look as before.
  private static final Escaper PATH = new PercentEscaper("-._~!$'()*,:@&=+", false);
  private static final Escaper FIELD = new PercentEscaper("-._~!$'()*,:@/", false);
  private static final Escaper EMBEDDED_FIELD = new PercentEscaper("-._~!$'()*,:@/=?;[]", false);

  private static final Pattern SEPARATORS = Pattern.compile("(?<=[?&=])|(?=&)");

  private final Format format;
  private final List<Piece> outermost;
  private final StringBuilder written = new StringBuilder();
  private final List<Piece> field = new ArrayList<>();

  /** The route's last text, "_" after a value, and empty at the start. */
  private String last = "";

  private boolean inQuery;

  /** Null until the field's name has ended. */
  private String name;

  private Url(Format format, List<Piece> outermost) {
    this.format = format;
    this.outermost = outermost;
    this.inQuery = format == Format.QUERY || format == Format.FORM;
  }

  static String write(Format format, List<Piece> pieces) {
    Url url = new Url(format, pieces);
    if (format == Format.FORM && Text.of(pieces).fullOutline().matches("(?s)_[^&]*=.*")) {
      // The first value is a field's name, and not a whole form.
      url.last = "&";
    }
    pieces.forEach(url::add);
    url.endField();
    return url.written.toString();
  }

  private void add(Piece piece) {
    if (piece instanceof Own) {
      SEPARATORS.splitAsStream(piece.raw()).filter(s -> !s.isEmpty()).forEach(this::addToken);
      return;
    }
    boolean mayBeWhole =
        last.isEmpty() && (format != Format.PATH || piece.raw().matches("(?s)(/.*)?"));
    if (piece instanceof Text text && (mayBeWhole || continues(text))) {
      text.pieces().forEach(this::add);
      return;
    }
    if (mayBeWhole) {
      if (piece instanceof Derived derived) {
        derived.in(text -> write(format, List.of(text)));
      }
      written.append(piece.raw());
      inQuery |= piece.raw().contains("?");
    } else if (inQuery) {
      field.add(piece);
    } else {
      written.append(inPath(piece));
    }
    last = "_";
  }

  /** Whether a template adds segments or fields. Otherwise it is one value. */
  private boolean continues(Text text) {
    String outline = text.fullOutline();
    if (inQuery) {
      return name == null ? outline.contains("=") : outline.startsWith("&") && !last.endsWith("=");
    }
    return !isOutermost(text) || outline.matches("(?s)[/?].*") && !last.endsWith("/");
  }

  private boolean isOutermost(Piece piece) {
    return outermost.stream().anyMatch(other -> other == piece);
  }

  private void addToken(String token) {
    last = token;
    if (!inQuery) {
      written.append(token);
      inQuery = token.endsWith("?");
    } else if (token.equals("&")) {
      endField();
      written.append(token);
      name = null;
    } else {
      field.add(new Own(token));
      if (name == null && token.endsWith("=")) {
        String outline = Text.outline(field);
        endField();
        name = outline;
      }
    }
  }

  private void endField() {
    written.append(Text.join(Text.field(String.valueOf(name), field, own -> own, this::inField)));
    field.clear();
  }

  private String inPath(Piece piece) {
    String value = piece.raw();
    if ((last.isEmpty() || last.endsWith("/")) && value.matches("\\.{0,2}")) {
      throw new IllegalArgumentException(
          "A value in the request's path is missing, empty or only dots, which would change the path");
    }
    return Value.is(piece, Kind.URL_ENCODED) ? value : PATH.escape(value);
  }

  /** In an embedded template, 0.6.0 encoded nothing. A request that was right must not change. */
  private String inField(Piece piece, String value) {
    if (Value.is(piece, Kind.URL_ENCODED)) {
      return value;
    }
    if (isOutermost(piece)) {
      return FIELD.escape(value);
    }
    String encoded =
        format == Format.FORM
            ? value.replace("%", "%25").replace("&", "%26").replace("+", "%2B")
            : EMBEDDED_FIELD.escape(value);
    return name == null ? encoded.replace("=", "%3D") : encoded;
  }
}
