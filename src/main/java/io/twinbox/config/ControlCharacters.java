package io.twinbox.config;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Escapes control characters in the log and in a command's output, so that data cannot control a
 * terminal. The notation is that of JSON, so a JSON string keeps its value.
 */
public final class ControlCharacters extends MessageConverter implements EnvironmentPostProcessor {

  /** Tabs and line breaks stay, including U+0085, which YAML does not escape. */
  private static final Pattern CONTROL = Pattern.compile("(?!\r\n)[\\p{Cc}&&[^\t\n\\x85]]");

  public static PrintWriter escapedIn(PrintWriter target) {
    return new PrintWriter(target, true) {
      @Override
      public void write(String text, int start, int length) {
        target.write(escape(text.substring(start, start + length)));
      }

      @Override
      public void write(char[] text, int start, int length) {
        write(new String(text, start, length));
      }
    };
  }

  private static String escape(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(it -> "\\\\u%04x".formatted((int) it.group().charAt(0)));
  }

  /** Takes over the message in every log pattern, before Spring Boot sets up the log. */
  @Override
  public void postProcessEnvironment(ConfigurableEnvironment settings, SpringApplication unused) {
    for (String word : List.of("m", "msg", "message")) {
      PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, ControlCharacters::new);
    }
  }

  @Override
  public String convert(ILoggingEvent line) {
    return escape(String.valueOf(line.getFormattedMessage()));
  }
}
