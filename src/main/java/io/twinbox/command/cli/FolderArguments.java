package io.twinbox.command.cli;

import io.twinbox.config.TopicSettings;
import java.nio.file.Path;
import java.util.List;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Parameters;

public final class FolderArguments {

  @Parameters(
      paramLabel = "FOLDER",
      description = "A project, a topic or a consumer (default: TWINBOX_TOPIC_DIR, or this folder)")
  private List<Path> folders;

  public List<Path> orDefault(Environment environment) {
    return folders == null ? List.of(TopicSettings.folder(environment)) : folders;
  }
}
