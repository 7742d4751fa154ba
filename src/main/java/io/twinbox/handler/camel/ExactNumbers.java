package io.twinbox.handler.camel;

import com.google.common.primitives.Primitives;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Function;
import org.apache.camel.CamelContext;
import org.apache.camel.TypeConverter;
import org.apache.camel.support.SimpleTypeConverter;

/** Makes a conversion fail if it would change a number. Camel would turn 100.75 into 100. */
public final class ExactNumbers {

  private static final List<Class<?>> SOURCES =
      List.of(
          BigDecimal.class, BigInteger.class, Double.class, Float.class, Long.class, Integer.class);

  private ExactNumbers() {}

  public static void addTo(CamelContext camel) {
    for (Class<?> source : SOURCES) {
      add(camel, source, Long.class, BigDecimal::longValue);
      add(camel, source, Integer.class, BigDecimal::intValue);
      add(camel, source, Short.class, BigDecimal::shortValue);
      add(camel, source, BigInteger.class, BigDecimal::toBigInteger);
      add(camel, source, Float.class, BigDecimal::floatValue);
    }
    add(camel, String.class, Float.class, BigDecimal::floatValue);
  }

  private static <T> void add(
      CamelContext camel, Class<?> source, Class<T> target, Function<BigDecimal, T> conversion) {
    TypeConverter exact =
        new SimpleTypeConverter(
            false,
            (type, exchange, value) -> {
              BigDecimal number = new BigDecimal(value.toString().strip());
              T result = conversion.apply(number);
              if (new BigDecimal(result.toString()).compareTo(number) != 0) {
                throw new ArithmeticException("The number would change");
              }
              return result;
            });
    camel.getTypeConverterRegistry().addTypeConverter(target, source, exact);
    camel.getTypeConverterRegistry().addTypeConverter(Primitives.unwrap(target), source, exact);
  }
}
