package io.twinbox.testing;

import io.twinbox.check.FolderCheck;
import io.twinbox.errors.Finding;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** Checks the files of a folder whose test does not bother to give it names. */
public final class Checks {

  private Checks() {}

  public static List<Finding> ofFiles(Path dir, DataSource database, Consumer<Finding> warnings)
      throws SQLException {
    return new FolderCheck(Project.in(List.of(dir)), dir, warnings)
        .mistakes(database).stream().filter(mistake -> !isAboutSettings(mistake)).toList();
  }

  public static boolean isAboutSettings(Finding mistake) {
    return mistake.problem().equals("Required settings are missing");
  }
}
