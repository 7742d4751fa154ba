package io.twinbox.expression;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.util.List;

/** A part of a rendered request template: literal text, an inserted value or a nested template. */
sealed interface Piece {

  /** Returns this piece as the route's steps see it. Idempotency keys are built from this text. */
  String text();

  /** Returns the text before the enclosing template escapes it, with 1E+3 written as 1000. */
  default String readable() {
    return text();
  }

  /** Returns the template's literal text, with a placeholder for each inserted value. */
  default String outline() {
    return "_";
  }

  /** Returns dummy text that stands for this value when the template around it is parsed. */
  default String placeholder() {
    return "_";
  }

  /** Text that the route's author wrote or configured. Only such text is trusted as syntax. */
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
  record Value(String text, Object object, Expr source) implements Piece {

    Value(String text, Object object) {
      this(text, object, new Expr.Text("a value"));
    }

    /** Numbers with a larger exponent are not written out in full, as they could fill the heap. */
    private static final int MAX_SCALE = 100;

    @Override
    public String readable() {
      Texts.requireText(object, source.source());
      return object instanceof BigDecimal number && Math.abs((long) number.scale()) < MAX_SCALE
          ? number.toPlainString()
          : text;
    }

    /**
     * Returns "_", which stands for this value while the template's format is detected. An empty
     * variable returns "", so that it does not hide the first characters, which reveal the format.
     */
    @Override
    public String outline() {
      return text.isEmpty() && !source.reads().contains("body") ? "" : "_";
    }
  }

  /** A value that the route has URL-encoded itself, and that must not be encoded again. */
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

  static String outlineOf(List<Piece> pieces) {
    return pieces.stream().map(Piece::placeholder).collect(joining());
  }
}
