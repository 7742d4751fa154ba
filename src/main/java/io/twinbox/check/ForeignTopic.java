package io.twinbox.check;

import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.nio.file.Path;

/**
 * A folder names another topic than the topic's folder that it is in.
 *
 * <pre>{@code
 * refused ledger/topic.properties: topic.name=refunds
 * accepted ledger/topic.properties: topic.name=orders
 * }</pre>
 */
final class ForeignTopic implements Rule {

  @Override
  public void project(Project project, Report report) {
    for (Path dir : project.folders()) {
      String topic = project.setting(dir, "topic.name");
      String outer = project.setting(Folders.above(dir), "topic.name");
      if (!topic.isEmpty() && !outer.isEmpty() && !topic.equals(outer)) {
        report
            .atSetting(dir, "topic.name")
            .add(
                "topic.name is %s, but this folder is inside the folder of the topic %s"
                    .formatted(topic, outer),
                "Correct the name, or move the folder.");
      }
    }
  }
}
