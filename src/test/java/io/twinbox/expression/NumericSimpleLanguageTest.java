package io.twinbox.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Predicate;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.spi.Language;
import org.apache.camel.support.DefaultExchange;
import org.junit.jupiter.api.Test;

class NumericSimpleLanguageTest {

  private final CamelContext camel = new DefaultCamelContext();
  private final Language language = camel.resolveLanguage("simple");

  private boolean holds(Object total, String condition) {
    Exchange exchange = new DefaultExchange(camel);
    exchange.getMessage().setBody(Map.of("total", total, "paid", new BigDecimal("100.5")));
    Predicate predicate = language.createPredicate("${body[total]} " + condition);
    return predicate.matches(exchange);
  }

  @Test
  void fractionsLargeNumbersAndNumericStringsAreComparedAsDecimals() {
    assertThat(holds(new BigDecimal("100.5"), "> 100")).isTrue();
    assertThat(holds(new BigDecimal("100.5"), "== 100")).isFalse();
    assertThat(holds(new BigDecimal("0.5"), "> 0")).isTrue();
    assertThat(holds(new BigDecimal("-0.5"), "< 0")).isTrue();
    assertThat(holds(new BigDecimal("100.50"), "== ${body[paid]}")).isTrue();
    assertThat(holds(new BigDecimal("1E+3"), ">= 1000")).isTrue();
    assertThat(holds(100, "< 100.5")).isTrue();
    assertThat(holds("100.50", "> 100")).isTrue();
    assertThat(holds("100.50", "== 100.5")).isTrue();
    assertThat(holds("3000000000", "> 100")).isTrue();
    assertThat(holds("9007199254740993", "> 9007199254740992")).isTrue();
    assertThat(holds(new BigInteger("12345678901234567890"), "> 100")).isTrue();
    assertThat(holds(new BigDecimal("200.5"), "range '100..200'")).isFalse();
    assertThat(holds(new BigDecimal("100.50"), "in '7, 100.5'")).isTrue();
    assertThat(holds(List.of(1, new BigDecimal("2.50")), "contains 2.5")).isTrue();
    assertThat(holds(List.of(1, new BigDecimal("2.50")), "!contains 3")).isTrue();
    assertThat(holds(new BigDecimal("123456789012345678.91"), "> 123456789012345678.90")).isTrue();
    assertThat(holds(new BigDecimal("-123456789012345678.91"), "< -123456789012345678.90"))
        .isTrue();
    assertThat(holds(new BigDecimal("100.5"), "> 100 && ${body[total]} < 101")).isTrue();
  }

  @Test
  void aNumberThatWouldTakeMinutesToParseIsRejected() {
    assertThat(holds("9".repeat(999) + ".", "> 0")).isTrue();
    assertThat(holds("x".repeat(2_000_000), "== 0")).isFalse();
    for (String condition : List.of("> 0", "== 1.5", "range '1..9'", "< ${body[paid]}")) {
      for (String sign : List.of("", " -", "0.")) {
        assertThatThrownBy(() -> holds(sign + "7".repeat(2_000_000), condition))
            .hasMessageContaining("more than 1000 digits");
      }
    }
  }

  @Test
  void comparisonsWithQuotedStringsAreNotNumeric() {
    assertThat(holds("open", "== 'open'")).isTrue();
    assertThat(holds("open", "!= 'closed'")).isTrue();
    assertThat(holds("1.10", "== '1.2'")).isFalse();
    assertThat(holds("open", "in 'open,paid'")).isTrue();
    assertThat(holds("open", "in 'paid, open'")).isTrue();
    assertThat(holds("open", "!in 'paid, open'")).isFalse();
    assertThat(holds("open", "contains 'pe'")).isTrue();
    assertThat(holds("2026-01-02", "> '2026-01-01'")).isTrue();
    assertThat(holds(true, "== true")).isTrue();
    assertThat(holds("open", "== null")).isFalse();
  }

  @Test
  void randomDecimalsAreComparedAsBigDecimalComparesThem() {
    Random random = new Random(22);
    for (int i = 0; i < 100; i++) {
      BigDecimal left = BigDecimal.valueOf(random.nextInt(2_000) - 1_000L, random.nextInt(4));
      BigDecimal right = BigDecimal.valueOf(random.nextInt(2_000) - 1_000L, random.nextInt(4));
      int order = left.compareTo(right);
      for (Object total : List.of(left, left.doubleValue(), left.toPlainString())) {
        String number = right.toPlainString();
        assertThat(holds(total, "> " + number)).as("%s > %s", total, number).isEqualTo(order > 0);
        assertThat(holds(total, "<= " + number))
            .as("%s <= %s", total, number)
            .isEqualTo(order <= 0);
        assertThat(holds(total, "== " + number))
            .as("%s == %s", total, number)
            .isEqualTo(order == 0);
      }
    }
  }
}
