package io.twinbox.dev;

import io.twinbox.check.FolderCheck;
import io.twinbox.check.MisplacedCopy;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import io.twinbox.route.EditableRoute;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "edit-route",
    description =
        "Copies a built-in route into a topic's or consumer's folder, where you can add steps to it.")
final class EditRouteCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "ROUTE", description = "produce, publish, consume or apply")
  private String name;

  @Parameters(
      index = "1",
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "The topic's or consumer's folder (default: this folder)")
  private Path folder;

  @Override
  public Integer call() throws IOException, SQLException {
    EditableRoute route =
        EditableRoute.named(name)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "Only the routes produce, publish, consume and apply can be copied (docs/edit-built-in-routes.md)."));
    if (!Files.isDirectory(folder)
        || MisplacedCopy.find(Project.in(List.of(folder)), route, folder).isPresent()) {
      throw new IllegalArgumentException(
          "%s does not run the route %s. Pass %s."
              .formatted(Folders.absolute(folder), name, route.folderKind));
    }
    Path file = route.fileIn(folder).normalize();
    if (Files.exists(file)) {
      throw new IllegalArgumentException(
          file + " exists already. For a new copy, move that file away first.");
    }
    Files.writeString(file, route.newCopy());
    PrintWriter out = spec.commandLine().getOut();
    FolderCheck.fix(folder, out::println);
    out.printf(
        "Created %s. Add your steps between the original ones, and run `%s` (docs/edit-built-in-routes.md).%n",
        file, TwinboxDev.command("check"));
    return 0;
  }
}
