package io.twinbox.check;

import com.google.common.primitives.Ints;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Terraform;
import io.twinbox.serve.Connections;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds a project that needs more database connections than {@code serve} would be given. */
public final class ConnectionsCheck {

  private ConnectionsCheck() {}

  public static List<Finding> check(Path project, Consumer<Finding> notes) {
    List<Path> services =
        Folders.list(project, "deploy*").stream()
            .map(dir -> dir.resolve("cloud-run.tf"))
            .filter(Files::exists)
            .toList();
    if (!services.isEmpty()) {
      return services.stream().flatMap(file -> onCloudRun(project, file).stream()).toList();
    }
    int needed = Connections.needed(project, List.of());
    if (needed > Connections.DEFAULT) {
      // The project does not say whether it runs under serve, or with which options.
      notes.accept(
          new Finding(
              problem(needed, Connections.DEFAULT),
              "If you use serve, pass --connections=%d or more (docs/benchmarks.md#one-service)."
                  .formatted(needed)));
    }
    return List.of();
  }

  private static Optional<Finding> onCloudRun(Path project, Path file) {
    Terraform service = Terraform.read(file);
    String limit =
        service
            .get("connections")
            .map(Terraform::text)
            .filter(it -> !it.equals("null"))
            .orElse("" + Connections.DEFAULT);
    Optional<List<String>> without =
        service.get("without").map(Terraform::strings).orElse(Optional.of(List.of()));
    if (Ints.tryParse(limit) == null || without.isEmpty()) {
      // Only Terraform can evaluate an expression.
      return Optional.empty();
    }
    try {
      int needed = Connections.needed(project, without.get());
      return Optional.of(
              new Finding(
                  file.toString(),
                  1,
                  problem(needed, Integer.parseInt(limit)),
                  "Set `connections = %d` or more. During a rollout, the database needs twice as many (docs/benchmarks.md#one-service)."
                      .formatted(needed)))
          .filter(finding -> needed > Integer.parseInt(limit));
    } catch (StartupException e) {
      return Optional.of(e.findings().get(0));
    }
  }

  private static String problem(int needed, int limit) {
    return "As one service, this project needs at least %d database connections, so serve would not start with %d"
        .formatted(needed, limit);
  }
}
