package io.twinbox.handler.template;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.util.List;

/** A part of what a call's template has made. */
sealed interface Piece {

  /** Returns the piece as the route's steps see it. Idempotency keys are made of this. */
  String text();

  /** Returns the piece as a person should read it, before the text around it escapes it. */
  default String readable() {
    return text();
  }

  /** Returns the route's own text, with a placeholder for each value. */
  default String outline() {
    return "_";
  }

  /** Returns what stands for the piece in the outline of a template that contains it. */
  default String placeholder() {
    return "_";
  }

  /** Text from the route or its settings. Only this gives a request its structure. */
  record Own(String text) implements Piece {

    @Override
    public String outline() {
      return text;
    }

    @Override
    public String placeholder() {
      return text;
    }
  }

  /**
   * Anything else, such as a field of the message.
   *
   * @param source its expression, for error messages
   */
  record Value(String text, Object object, String source) implements Piece {

    /** Written out, a larger exponent could fill the heap. */
    private static final int MAX_SCALE = 100;

    @Override
    public String readable() {
      return object instanceof BigDecimal number && Math.abs((long) number.scale()) < MAX_SCALE
          ? number.toPlainString()
          : text;
    }

    /** A variable that collects items starts empty, and must not hide how they begin. */
    @Override
    public String outline() {
      return text.isEmpty() && !source.replace("${optional(", "").startsWith("${body") ? "" : "_";
    }
  }

  /** A value that the route has passed through URLEncoder, as it had to in 0.3.0. */
  record Encoded(String text) implements Piece {}

  /** A template's result whose values are escaped. */
  record Escaped(String text, String outline, Format format) implements Piece {

    @Override
    public String placeholder() {
      return format == Format.HTML ? Html.ANY : "_";
    }
  }

  /** A template's result whose values are escaped when it is put to use. */
  record Draft(List<Piece> pieces) implements Piece {

    @Override
    public String text() {
      return isHtml() ? readable() : pieces.stream().map(Piece::text).collect(joining());
    }

    @Override
    public String readable() {
      return isHtml()
          ? Format.HTML.write(pieces).text()
          : pieces.stream().map(Piece::readable).collect(joining());
    }

    @Override
    public String outline() {
      return pieces.stream().map(Piece::outline).collect(joining());
    }

    boolean isHtml() {
      return Html.is(outlineOf(pieces));
    }
  }

  /** Returns the outline of one template, without those of the templates in it. */
  static String outlineOf(List<Piece> pieces) {
    return pieces.stream().map(Piece::placeholder).collect(joining());
  }
}
