package io.twinbox.command;

import io.twinbox.command.cli.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.springframework.boot.logging.LoggingSystem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

@Command(
    name = "dispatch",
    description =
        "Publishes the events of the topic TOPIC_NAME from the outbox to Pub/Sub, until you stop it.",
    footer =
        "It needs no project, and is the same as a start with TWINBOX_ROUTES=dispatch (docs/emit-from-a-service.md#use-only-the-outbox).")
final class DispatchCommand implements Callable<Integer> {

  private final Consumer<String[]> application;
  @Spec private CommandSpec spec;
  @Unmatched private List<String> others = new ArrayList<>();

  DispatchCommand(Consumer<String[]> application) {
    this.application = application;
  }

  @Override
  public Integer call() throws InterruptedException {
    Map<String, String> settings = Input.settings(spec, others);
    settings.put("twinbox.routes", "dispatch");
    // The CLI has turned logging off. Reset it, so that Spring sets it up again.
    LoggingSystem.get(getClass().getClassLoader()).cleanUp();
    application.accept(
        settings.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new));
    Thread.currentThread().join();
    return 0;
  }
}
