package io.twinbox.serve;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.twinbox.project.Folder;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.springframework.boot.json.JsonWriter;
import org.springframework.boot.logging.structured.StructuredLoggingJsonMembersCustomizer;

/** Adds the consumer's or topic's name to each log line when several run in one process. */
public final class FolderInLog extends ClassicConverter
    implements StructuredLoggingJsonMembersCustomizer<ILoggingEvent> {

  /** The consumer's or topic's name, which all threads of its Spring context inherit. */
  private static final ThreadLocal<String> NAME = new InheritableThreadLocal<>();

  /** Matches threads that all consumers and topics share, whose log lines get no name. */
  private static final Pattern SHARED_THREADS = Pattern.compile("(grpc|Gax|ForkJoinPool|http-).*");

  static {
    PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put("folder", FolderInLog::new);
  }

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
