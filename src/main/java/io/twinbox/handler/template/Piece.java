package io.twinbox.handler.template;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.util.List;

/** A part of a rendered request template: literal text, an inserted value or a nested template. */
sealed interface Piece {

  /**
   * Returns this piece as it appears in the template's result, which later steps of the route read.
   * Idempotency keys are built from this text.
   */
  String text();

  /**
   * Like {@link #text}, but writes numbers without an exponent: 1000 instead of 1E+3. The result is
   * not yet escaped for the template into which it is inserted.
   */
  default String readable() {
    return text();
  }

  /** Returns the template's literal text, with a placeholder for each inserted value. */
  default String outline() {
    return "_";
  }

  /** Returns the text that replaces this piece when the enclosing template's syntax is analysed. */
  default String placeholder() {
    return "_";
  }

  /** Trusted text from the route or its settings. Only trusted text may form a request's syntax. */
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

  /** An untrusted value to escape, such as a message field, with its expression for error texts. */
  record Value(String text, Object object, String source) implements Piece {

    /** The limit on exponents that are expanded to plain digits. A huge one could fill the heap. */
    private static final int MAX_SCALE = 100;

    @Override
    public String readable() {
      return object instanceof BigDecimal number && Math.abs((long) number.scale()) < MAX_SCALE
          ? number.toPlainString()
          : text;
    }

    /**
     * Returns the placeholder "_", or nothing for an empty value that is not from the body. A
     * template's format is detected from how its text begins. A loop's template often begins with a
     * variable that is still empty, and a placeholder for it would hide the real beginning.
     */
    @Override
    public String outline() {
      return text.isEmpty() && !source.replace("${optional(", "").startsWith("${body") ? "" : "_";
    }
  }

  /** A value that the route has already passed through URLEncoder, as Twinbox 0.3.0 required. */
  record Encoded(String text) implements Piece {}

  record Escaped(String text, String outline, Format format) implements Piece {

    @Override
    public String placeholder() {
      return format == Format.HTML ? Html.ANY : "_";
    }
  }

  /** A rendered template whose values are escaped later, when it is used in a URL or a body. */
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

  /** Returns a template's literal text, with placeholders for values and for nested templates. */
  static String outlineOf(List<Piece> pieces) {
    return pieces.stream().map(Piece::placeholder).collect(joining());
  }
}
