package io.twinbox.errors;

import com.google.common.base.Throwables;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.NoTypeConversionAvailableException;
import org.apache.camel.TypeConversionException;
import org.apache.camel.component.bean.AmbiguousMethodCallException;
import org.apache.camel.component.bean.MethodNotFoundException;
import org.apache.camel.component.bean.ParameterBindingException;
import org.apache.camel.language.bean.RuntimeBeanExpressionException;

/**
 * Describes Camel's expression errors without their messages, which can quote a whole payload. The
 * errors are recognised by type, so if Camel rewords a message, detail is lost but no value leaks.
 */
final class ExpressionErrors {

  private static final Pattern NO_ELEMENT =
      Pattern.compile("Index: \\d+, Size: \\d+ out of bounds");
  private static final Pattern NO_FIELD =
      Pattern.compile("(?s)Key: .* of type: ([\\w.$\\[]+) using OGNL path \\[[^\\n]*]");
  static final String REMEDY = ". Fields are written as [name], and need `unmarshal` first";

  private ExpressionErrors() {}

  /** Describes an expression error, or returns empty for any other kind of exception. */
  static Optional<String> describe(Throwable exception) {
    Throwable root = Throwables.getRootCause(exception);
    String text = null;
    // Keep looping after a match, because a deeper cause gives a more specific description.
    for (Throwable cause : Throwables.getCausalChain(exception)) {
      if (cause instanceof MethodNotFoundException e) {
        text = "A %s has no method `%s`%s".formatted(type(e.getBean()), e.getMethodName(), REMEDY);
      } else if (cause instanceof AmbiguousMethodCallException e) {
        text = "More than one method fits the call: " + e.getMethods();
      } else if (cause instanceof ParameterBindingException e) {
        text = notConverted(e.getParameterValue(), e.getParameterType(), root);
      } else if (cause instanceof TypeConversionException e) {
        text = notConverted(e.getValue(), e.getToType(), root);
      } else if (cause instanceof NoTypeConversionAvailableException e) {
        text = notConverted(e.getValue(), e.getToType(), root);
      } else if (cause instanceof RuntimeBeanExpressionException e
          && root instanceof IndexOutOfBoundsException) {
        text = notFound(e.getMethod(), String.valueOf(root.getMessage()));
      }
    }
    return Optional.ofNullable(text);
  }

  private static String notConverted(Object value, Class<?> type, Throwable root) {
    if (root instanceof ArithmeticException) {
      return "The type %s cannot hold this number exactly. Leave the type out, or round the number in SQL"
          .formatted(type.getTypeName());
    }
    return "A %s cannot be converted to %s (%s)"
        .formatted(type(value), type.getTypeName(), root.getClass().getSimpleName());
  }

  private static String notFound(String path, String message) {
    Matcher element = NO_ELEMENT.matcher(message);
    if (element.lookingAt()) {
      return "%s in `%s`".formatted(element.group(), path);
    }
    Matcher field = NO_FIELD.matcher(message);
    return field.matches()
        ? "`%s` looks for a field in a %s%s".formatted(path, field.group(1), REMEDY)
        : "`%s` was not found%s".formatted(path, REMEDY);
  }

  private static String type(Object value) {
    return value == null ? "null" : value.getClass().getTypeName();
  }
}
