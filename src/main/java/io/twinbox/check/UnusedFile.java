package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.route.FurtherFiles;
import java.nio.file.Path;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * A file would be ignored, because its name is wrong or its folder has no handler.
 *
 * <pre>{@code
 * refused ledger/call.yaml: - from: {uri: "direct:call", steps: [to: "https://pay.example"]}
 * accepted call: to: https://pay.example
 * }</pre>
 */
final class UnusedFile implements Rule {

  @Override
  public void files(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    if (!routeSets.isEmpty()) {
      report.addAll(MisnamedFiles.in(TopicSettings.folder(settings)));
    }
  }

  @Override
  public void folder(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    Path dir = TopicSettings.folder(settings);
    boolean namesConsumer =
        !TopicSettings.inFile(settings, "twinbox.consumer").orElse("").isBlank();
    if (!Folders.hasHandler(dir)
        && (Folders.hasCall(dir) || (namesConsumer && !Folders.hasQuery(dir)))) {
      report.add(
          new Finding(
              dir.toString(),
              0,
              "This consumer has no handle.camel.yaml",
              "Add the handler, or leave out the folder with serve --without."));
    } else {
      report.addAll(FurtherFiles.withoutHandler(dir));
    }
  }
}
