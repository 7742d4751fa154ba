package io.twinbox.camel;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * What a template has made, with the pieces that it was made of.
 *
 * @param isEscaped whether raw has its values escaped already, as that of an HTML template has
 */
record Text(List<Piece> pieces, String raw, boolean isEscaped) implements Piece {

  static Text of(List<Piece> pieces) {
    return new Text(pieces, join(pieces), false);
  }

  static Text own(String text) {
    return of(List.of(new Own(text)));
  }

  static String join(List<Piece> pieces) {
    return pieces.stream().map(Piece::raw).collect(joining());
  }

  /** Returns the route's own text, with "_" for every other piece. */
  static String outline(List<Piece> pieces) {
    return pieces.stream()
        .map(piece -> piece instanceof Own ? piece.raw() : "_")
        .collect(joining());
  }

  /** Whether it has no values, or none that are still to be escaped. */
  boolean isConstant() {
    return pieces.stream().allMatch(Own.class::isInstance);
  }

  /** Returns the outline with those of the templates in it, which tells the format. */
  String fullOutline() {
    StringBuilder outline = new StringBuilder();
    for (Piece piece : pieces) {
      if (piece instanceof Text text) {
        outline.append(text.fullOutline());
      } else {
        outline.append(piece instanceof Value && !piece.raw().isEmpty() ? "_" : piece.raw());
      }
    }
    return outline.toString();
  }

  String withDigits() {
    return pieces.stream()
        .map(piece -> piece instanceof Text text ? text.withDigits() : piece.readable())
        .collect(joining());
  }

  @Override
  public String readable() {
    if (isEscaped) {
      return raw;
    }
    return Json.isWhole(fullOutline()) ? Json.write(this) : join(Html.escape(pieces));
  }

  /**
   * Escapes the values in a string of JSON or a field of a form, which may be HTML or JSON itself.
   *
   * @param name of the field. One that holds an idempotency key must never change.
   * @param unescape turns the route's text into what the service reads
   * @param escape gets a piece and its text
   */
  static List<Piece> field(
      String name,
      List<Piece> pieces,
      UnaryOperator<String> unescape,
      BiFunction<Piece, String, String> escape) {
    List<Piece> content = new ArrayList<>(pieces);
    if (!Texts.KEY_NAME.matcher(name).find()) {
      content.replaceAll(
          piece -> piece instanceof Own ? new Own(unescape.apply(piece.raw())) : piece);
      if (Json.isWhole(outline(content))) {
        content.replaceAll(
            piece ->
                piece instanceof Text || piece instanceof Derived
                    ? new Value(piece.readable(), Kind.PLAIN)
                    : piece);
        content = Json.escape(content);
      } else {
        content = Html.escape(content);
      }
    }
    Iterator<Piece> values = content.stream().filter(piece -> !(piece instanceof Own)).iterator();
    List<Piece> escaped = new ArrayList<>(pieces);
    escaped.replaceAll(
        piece ->
            piece instanceof Own
                ? piece
                : new Value(escape.apply(piece, values.next().raw()), Kind.PLAIN));
    return escaped;
  }
}
