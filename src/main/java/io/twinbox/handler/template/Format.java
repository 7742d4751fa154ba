package io.twinbox.handler.template;

import io.twinbox.handler.template.Piece.Draft;
import io.twinbox.handler.template.Piece.Encoded;
import io.twinbox.handler.template.Piece.Escaped;
import io.twinbox.handler.template.Piece.Own;
import java.util.List;

/**
 * The formats of a request's URL and body, each with its own rules for escaping inserted values.
 *
 * <p>One template's result can be inserted into another template, where its position decides
 * whether it is escaped. For example, JSON is escaped between quotes, and stays JSON elsewhere.
 */
public enum Format {
  JSON,
  HTML,
  FORM,
  PATH,
  QUERY,
  URI;

  /**
   * The position of a piece within a template, described by the text before and after the piece.
   *
   * @param before the preceding text, with a placeholder for each inserted value
   * @param isNested whether the piece belongs to a template that is nested in another template
   */
  record Place(String before, String after, boolean isNested) {}

  Escaped write(List<Piece> pieces) {
    return write(pieces, new Place("", "", false));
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
    if (piece instanceof Escaped escaped && escaped.format() == this && continues(piece, place)) {
      return escaped;
    }
    return new Escaped(escape(piece, place), this == HTML ? "_" : piece.placeholder(), this);
  }

  private boolean continues(Piece template, Place place) {
    return switch (this) {
      case JSON -> !Json.isInString(place);
      case HTML -> Html.continues(template, place);
      case FORM, PATH, QUERY, URI -> Url.continues(this, template, place);
    };
  }

  private String escape(Piece value, Place place) {
    return switch (this) {
      case JSON -> Json.escape(value, place);
      case HTML -> Html.escape(value, place);
      case FORM, PATH, QUERY, URI -> Url.escape(this, value, place);
    };
  }

  /**
   * Escapes a value for JSON or HTML that is embedded in a JSON string or a form field, such as an
   * e-mail's HTML in a JSON request. The caller then escapes the result for the outer format.
   */
  static String inField(String name, Piece value, String before, String after) {
    if (Texts.KEY_NAME.matcher(name).find()) {
      return value.text();
    }
    String outline = before + value.placeholder() + after;
    Format format = Json.is(outline) ? JSON : Html.is(outline) ? HTML : null;
    return format == null
        ? value.readable()
        : format.write(value, new Place(before, after, false)).text();
  }
}
