package io.twinbox.expression;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Primitives;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Function;
import org.apache.camel.CamelContext;
import org.apache.camel.TypeConverter;
import org.apache.camel.TypeConverterExists;
import org.apache.camel.spi.TypeConverterRegistry;
import org.apache.camel.support.SimpleTypeConverter;

/** Makes a conversion fail if it would change a number. Camel would turn 100.75 into 100. */
public final class ExactNumbers {

  private static final List<Class<?>> SOURCES =
      List.of(
          BigDecimal.class, BigInteger.class, Double.class, Float.class, Long.class, Integer.class);

  private ExactNumbers() {}

  public static void addTo(CamelContext camel) {
    camel.getTypeConverterRegistry().setTypeConverterExists(TypeConverterExists.Override);
    for (Class<?> source : SOURCES) {
      add(camel, source, Long.class, BigDecimal::longValue);
      add(camel, source, Integer.class, BigDecimal::intValue);
      add(camel, source, Short.class, BigDecimal::shortValue);
      add(camel, source, BigInteger.class, BigDecimal::toBigInteger);
      add(camel, source, Byte.class, BigDecimal::byteValue);
    }
    for (Class<?> source : Iterables.concat(SOURCES, List.of(String.class))) {
      add(camel, source, Float.class, BigDecimal::floatValue);
      add(camel, source, Double.class, BigDecimal::doubleValue);
      add(camel, source, BigDecimal.class, Function.identity());
    }
    watchConversions(camel);
  }

  /**
   * Sees each conversion first. Camel turns null into 0 for a type such as `long`, before it asks
   * any converter, and it joins the matches of an XPath.
   */
  private static void watchConversions(CamelContext camel) {
    TypeConverterRegistry registry = camel.getTypeConverterRegistry();
    InvocationHandler watcher =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() == TypeConverter.class && arguments != null) {
            Class<?> type = (Class<?>) arguments[0];
            Object value = arguments[arguments.length - 1];
            XPathValues.requireOne(value, type);
            if (value == null && type != boolean.class) {
              arguments[0] = Primitives.wrap(type);
            }
          }
          try {
            return method.invoke(registry, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Class<?>[] roles = {TypeConverterRegistry.class, TypeConverter.class};
    camel.setTypeConverterRegistry(
        (TypeConverterRegistry)
            Proxy.newProxyInstance(ExactNumbers.class.getClassLoader(), roles, watcher));
  }

  private static <T> void add(
      CamelContext camel, Class<?> source, Class<T> target, Function<BigDecimal, T> conversion) {
    TypeConverter exact =
        new SimpleTypeConverter(
            false,
            (type, exchange, value) -> {
              String text = value.toString().strip();
              if (text.length() > SimpleComparison.MAX_DIGITS) {
                throw new ArithmeticException("The number is too long");
              }
              BigDecimal number = new BigDecimal(text);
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
