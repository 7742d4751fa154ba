package io.twinbox.camel;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;

/** A part of what a call's template has made: the route's own text, or something put into it. */
sealed interface Piece permits Piece.Own, Piece.Value, Piece.Derived, Text {

  /** Returns the piece as the route's steps see it. Idempotency keys are made of this. */
  String raw();

  /** Returns the piece as a reader should get it, before the text around it escapes it. */
  default String readable() {
    return raw();
  }

  /** Text from the route or its settings. Only this gives a request its structure. */
  record Own(String raw) implements Piece {}

  enum Kind {
    PLAIN,
    HTML,
    URL_ENCODED
  }

  /**
   * @param source the expression, for error messages
   */
  record Value(String raw, Object object, Kind kind, String source) implements Piece {

    /** Written out, a larger exponent could fill the heap. */
    private static final int MAX_SCALE = 100;

    Value(String raw, Kind kind) {
      this(raw, raw, kind, "a value");
    }

    static boolean is(Piece piece, Kind kind) {
      return piece instanceof Value value && value.kind == kind;
    }

    @Override
    public String readable() {
      return object instanceof BigDecimal number && Math.abs((long) number.scale()) < MAX_SCALE
          ? number.toPlainString()
          : raw;
    }
  }

  /**
   * What a function has made of templates. Their values can no longer be escaped, so it can be sent
   * only if they did not need to be.
   *
   * @param hasValues whether the function has also read something else
   */
  record Derived(Value result, List<Text> templates, boolean hasValues) implements Piece {

    @Override
    public String raw() {
      return result.raw;
    }

    @Override
    public String readable() {
      return in(Text::readable).raw();
    }

    /** Returns what the result counts as where the format expects structure. */
    Piece in(Function<Text, String> format) {
      for (Text template : templates) {
        String escaped = format.apply(template);
        if (!escaped.equals(template.raw()) && !escaped.equals(template.withDigits())) {
          throw new IllegalArgumentException(
              "%s has changed a template before its values were escaped. Apply the function to the values instead"
                  .formatted(result.source));
        }
      }
      return hasValues ? result : new Own(result.raw);
    }
  }
}
