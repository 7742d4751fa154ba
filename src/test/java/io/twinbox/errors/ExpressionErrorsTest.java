package io.twinbox.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.language.bean.RuntimeBeanExpressionException;
import org.apache.camel.support.DefaultExchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionErrorsTest {

  private static final String VALUE = "secret\n of type: secret using OGNL path [secret] secret";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "${body.text} | A java.util.HashMap has no method `text`. Fields are written as [name]",
        "${body[text][id]} | `[text][id]` looks for a field in a java.lang.String.",
        "${body[list][5]} | Index: 5, Size: 1 out of bounds in `[list][5]`",
        "${variable.response[id]} | `[id]` looks for a field in a java.lang.String.",
        "${variableAs(response,java.net.URI)} | A java.lang.String cannot be converted to java.net.URI",
        "${variableAs(response,java.time.Duration)} | A java.lang.String cannot be converted to java.time.Duration",
        "${variableAs(response,java.time.DayOfWeek)} | A java.lang.String cannot be converted to java.time.DayOfWeek",
        "${body[text].charAt(${body[text]})} | A java.lang.String "
      })
  void anExpressionErrorNamesTheMistakeWithoutRevealingPayloadValues(String text, String expected)
      throws Exception {
    try (CamelContext camel = new DefaultCamelContext()) {
      camel.start();
      Exchange exchange = new DefaultExchange(camel);
      exchange
          .getMessage()
          .setBody(new HashMap<>(Map.of("text", VALUE, "list", new ArrayList<>(List.of(VALUE)))));
      exchange.setVariable("response", VALUE);
      Expression expression = camel.resolveLanguage("simple").createExpression(text);

      Throwable failure = catchThrowable(() -> expression.evaluate(exchange, Object.class));

      assertThat(Causes.describe(failure)).startsWith(expected).doesNotContain("secret");
    }
  }

  @Test
  void anUnrecognisedExceptionMessageIsOmittedBecauseItMayContainPayloadValues() {
    Throwable failure =
        new RuntimeBeanExpressionException(
            null, null, "[a][b]", new IndexOutOfBoundsException("No b in " + VALUE));

    assertThat(Causes.describe(failure))
        .startsWith("`[a][b]` was not found.")
        .doesNotContain("secret");
  }
}
