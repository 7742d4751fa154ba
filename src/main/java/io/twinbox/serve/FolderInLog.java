package io.twinbox.serve;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.springframework.boot.json.JsonWriter;
import org.springframework.boot.logging.structured.StructuredLoggingJsonMembersCustomizer;

/** Says in the shared log which consumer or topic a line is from. */
public final class FolderInLog extends ClassicConverter
    implements StructuredLoggingJsonMembersCustomizer<ILoggingEvent> {

  /** Each Twinbox starts its own threads, and they inherit its name. */
  private static final ThreadLocal<String> NAME = new InheritableThreadLocal<>();

  /** These work for all folders, whichever has started them. */
  private static final Pattern SHARED_THREADS = Pattern.compile("(grpc|Gax|ForkJoinPool|http-).*");

  static {
    PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put("folder", FolderInLog::new);
  }

  /** Runs each task on a new thread that has the folder's name. */
  static Executor threadOf(Folder folder) {
    return task ->
        new Thread(
                () -> {
                  NAME.set(folder.isConsumer() ? folder.consumer() : folder.topic());
                  task.run();
                },
                "folder")
            .start();
  }

  @Override
  public String convert(ILoggingEvent line) {
    String name = name(line);
    return name.isEmpty() ? "" : "[" + name + "] ";
  }

  @Override
  public void customize(JsonWriter.Members<ILoggingEvent> json) {
    json.add("folder", FolderInLog::name).whenHasLength();
  }

  private static String name(ILoggingEvent line) {
    return NAME.get() == null || SHARED_THREADS.matcher(line.getThreadName()).matches()
        ? ""
        : NAME.get();
  }
}
