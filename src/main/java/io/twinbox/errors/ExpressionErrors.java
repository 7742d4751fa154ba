package io.twinbox.errors;

import com.google.common.base.Throwables;
import java.util.regex.Pattern;
import org.apache.camel.TypeConversionException;

/** Removes values from Camel's expression errors, which can quote a whole payload. */
final class ExpressionErrors {

  private static final Pattern NO_ELEMENT =
      Pattern.compile("(?s)^(Index: .*? out of bounds) with .*using OGNL path \\[(.*)]");
  private static final Pattern NO_FIELD =
      Pattern.compile("(?s)^Key: .* of type: (\\S+) using OGNL path \\[(.*)]");
  private static final Pattern NO_METHOD =
      Pattern.compile("(?s)^Method with name: (.*?) not found on bean: .* of type: (\\S+).*");
  private static final String REMEDY = ". Fields are written as [name], and need `unmarshal` first";

  private ExpressionErrors() {}

  static String withoutValues(String message, Throwable exception) {
    for (Throwable cause : Throwables.getCausalChain(exception)) {
      if (cause instanceof TypeConversionException conversion
          && message.endsWith(": " + conversion.getValue())) {
        return message.substring(0, message.lastIndexOf(": " + conversion.getValue()));
      }
    }
    String text = NO_ELEMENT.matcher(message).replaceFirst("$1 in `$2`");
    text = NO_FIELD.matcher(text).replaceFirst("`$2` looks for a field in a $1" + REMEDY);
    return NO_METHOD.matcher(text).replaceFirst("A $2 has no method `$1`" + REMEDY);
  }
}
