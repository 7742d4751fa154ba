package io.twinbox.local;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Says in the shared log of a run which consumer or topic a line is from. */
final class FolderInLog extends ClassicConverter {

  static final String PATTERN = "%p %folder%m%n";

  /** Each Twinbox starts its own threads, and they inherit its name. */
  private static final ThreadLocal<String> NAME = new InheritableThreadLocal<>();

  /** These work for all folders, whichever has started them. */
  private static final Pattern SHARED_THREADS = Pattern.compile("(grpc|Gax|ForkJoinPool|http-).*");

  static {
    PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put("folder", FolderInLog::new);
  }

  static <T> T start(Folder folder, Supplier<T> twinbox) {
    NAME.set(folder.isConsumer() ? folder.consumer() : folder.topic());
    try {
      return twinbox.get();
    } finally {
      NAME.remove();
    }
  }

  @Override
  public String convert(ILoggingEvent line) {
    String name = NAME.get();
    return name == null || name.isEmpty() || SHARED_THREADS.matcher(line.getThreadName()).matches()
        ? ""
        : "[" + name + "] ";
  }
}
