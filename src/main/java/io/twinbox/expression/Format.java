package io.twinbox.expression;

import io.twinbox.expression.Piece.Draft;
import io.twinbox.expression.Piece.Encoded;
import io.twinbox.expression.Piece.Escaped;
import io.twinbox.expression.Piece.Own;
import java.net.URI;
import java.util.List;

/**
 * The formats of a request's URL and body, each with its own rules for escaping inserted values.
 */
public enum Format {
  JSON,
  HTML,
  XML,
  FORM,
  PATH,
  QUERY,
  URI;

  /**
   * The text that surrounds a part of a template.
   *
   * @param before the preceding text, with a placeholder for each inserted value
   * @param isNested whether the template is inside another template
   */
  record Place(String before, String after, boolean isNested) {}

  Escaped write(List<Piece> pieces) {
    Escaped whole = write(pieces, new Place("", "", false));
    return this == XML ? new Escaped(whole.text(), Xml.shorten(whole.outline()), XML) : whole;
  }

  Escaped write(List<Piece> pieces, Place around) {
    StringBuilder text = new StringBuilder();
    StringBuilder outline = new StringBuilder();
    String after = Piece.outlineOf(pieces) + around.after;
    for (Piece piece : pieces) {
      after = after.substring(piece.placeholder().length());
      Escaped part = write(piece, new Place(around.before + outline, after, around.isNested));
      text.append(part.text());
      outline.append(part.outline());
    }
    return new Escaped(text.toString(), outline.toString(), this);
  }

  private Escaped write(Piece piece, Place place) {
    if (piece instanceof Own || piece instanceof Encoded) {
      String text = this == JSON ? Json.escapeLineBreaks(piece.text(), place) : piece.text();
      return new Escaped(text, piece.outline(), this);
    }
    if (piece instanceof Draft draft && continues(piece, place)) {
      return write(draft.pieces(), new Place(place.before, place.after, true));
    }
    if (piece instanceof Escaped escaped && includes(escaped.format()) && continues(piece, place)) {
      return escaped;
    }
    return new Escaped(escape(piece, place), includes(HTML) ? "_" : piece.placeholder(), this);
  }

  /** A part of an XML document may begin with a tag that HTML has too, such as `code`. */
  private boolean includes(Format nested) {
    return nested == this || (this == XML && nested == HTML);
  }

  private boolean continues(Piece template, Place place) {
    return switch (this) {
      case JSON -> !Json.isInString(place);
      case HTML -> Html.continues(template, place);
      case XML -> Xml.continues(template, place);
      case FORM, PATH, QUERY, URI -> Url.continues(this, template, place);
    };
  }

  private String escape(Piece value, Place place) {
    return switch (this) {
      case JSON -> Json.escape(value, place);
      case HTML -> Html.escape(value, place);
      case XML -> Xml.escape(value, place);
      case FORM, PATH, QUERY, URI -> Url.escape(this, value, place);
    };
  }

  /**
   * Escapes a value that is inserted into a field whose content is itself JSON, HTML or XML, such
   * as an e-mail's body. The caller must still escape the result for the enclosing request.
   */
  static String inField(String name, Piece value, String before, String after) {
    if (Texts.KEY_NAME.matcher(name).find()) {
      return value.text();
    }
    String outline = before + value.placeholder() + after;
    Format format =
        Json.is(outline) ? JSON : Xml.is(outline) ? XML : Html.is(outline) ? HTML : null;
    return format == null
        ? value.readable()
        : format.write(value, new Place(before, after, false)).text();
  }
}
