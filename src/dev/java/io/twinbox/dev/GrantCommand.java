package io.twinbox.dev;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.twinbox.dev.deploy.DeploymentCheck;
import io.twinbox.dev.deploy.Environment;
import io.twinbox.files.Folders;
import io.twinbox.local.schema.AdminSession;
import java.io.PrintWriter;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "grant",
    description =
        "Gives each process of a deployment its database permissions. The command is safe to repeat, and leaves your tables as they were if it fails.")
final class GrantCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "URL",
      description =
          "postgresql://ADMINISTRATOR@HOST:PORT/DATABASE. The command reads the password from PGPASSWORD, or asks for it")
  private String url;

  @Option(
      names = "--create-tables",
      description =
          "First create Twinbox's tables if there are none, and run the business-tables.sql files. A file is skipped if any of its tables already exists")
  private boolean createTables;

  @Option(
      names = "--only-tables",
      description = "Only run the business-tables.sql files, for a service that you start yourself")
  private boolean onlyTables;

  @Option(
      names = "--deploy",
      paramLabel = "FOLDER",
      description =
          "The deployment's folder, such as deploy-staging (default: the first deployment in this folder)")
  private Path deploy;

  @Override
  public Integer call() throws SQLException {
    Environment environment = environment();
    // Process the deployed folders in the same order as the command `run` does.
    List<Path> deployed = environment.folders().stream().map(Folders::real).toList();
    List<Path> folders =
        Folders.in(List.of(Folders.above(environment.dir()))).stream()
            .filter(folder -> onlyTables || deployed.contains(Folders.real(folder)))
            .map(Path::normalize)
            .toList();
    Map<String, String> processes = new TreeMap<>();
    for (Path folder : onlyTables ? List.<Path>of() : environment.foldersWithPods()) {
      DeploymentCheck.accounts(folder)
          .forEach((process, account) -> processes.put(environment.user(account), process));
    }
    String service =
        environment.hasCloudRun() && !onlyTables
            ? environment.user(environment.migrateWith() + "-migrate")
            : null;
    if (service != null && folders.stream().anyMatch(DeploymentCheck::receives)) {
      processes.put(environment.user(environment.migrateWith() + "-receive"), "receive");
    }
    if (onlyTables ? folders.isEmpty() : processes.isEmpty() && service == null) {
      throw new IllegalArgumentException(
          "Found no deployment with topics or consumers. Go to the project's folder, or pass --deploy or --only-tables.");
    }
    List<String> done = new ArrayList<>();
    try (AdminSession admin = new AdminSession(url)) {
      String ofPods = environment.variables().getOrDefault("SPRING_DATASOURCE_URL", "");
      if (!onlyTables) {
        requireDatabase(environment, ofPods, admin.database());
        admin.grantRoles(processes);
      }
      processes.forEach((user, process) -> done.add(user + " has the permissions of " + process));
      if (service != null) {
        // The Cloud Run service's database user already owns Twinbox's tables. It still needs roles
        // such as twinbox_maintain, because business-grants.sql may give those roles access to the
        // consumer's own tables.
        List.of("migrate", "consume", "maintain", "reconcile")
            .forEach(process -> admin.grantRoles(Map.of(service, process)));
        done.add(service + " has the permissions of the service on Cloud Run");
      }
      // The team's tables come second, because they may use Twinbox's functions.
      String owner =
          Iterables.getFirst(Maps.filterValues(processes, "migrate"::equals).keySet(), service);
      if (createTables && owner != null && admin.migrateAs(owner, ofPods)) {
        done.add("Created Twinbox's tables for " + owner);
      }
      for (Path file : createTables || onlyTables ? tables(folders) : List.<Path>of()) {
        done.add(admin.createTables(file));
      }
      for (Path folder : folders) {
        Path file = folder.resolve("business-grants.sql");
        String account = DeploymentCheck.accounts(folder).get("consume");
        if (account != null
            && processes.containsKey(environment.user(account))
            && Files.exists(file)) {
          done.add(admin.grantRights(file, environment.user(account)));
        }
        if (service != null && Files.exists(file)) {
          done.add(admin.grantRights(file, service));
        }
      }
      admin.commit();
    }
    PrintWriter out = spec.commandLine().getOut();
    done.forEach(out::println);
    return 0;
  }

  private Environment environment() {
    return deploy != null
        ? new Environment(deploy)
        : Environment.in(Path.of("")).stream()
            .findFirst()
            .orElse(new Environment(Path.of("deploy")));
  }

  /** Fails unless the URL names the database that the pods use. Grants elsewhere are useless. */
  private static void requireDatabase(Environment environment, String ofPods, String database) {
    String name = ofPods.replaceAll("\\?.*", "").replaceFirst(".*/", "");
    if (!name.isEmpty() && !URLDecoder.decode(name, StandardCharsets.UTF_8).equals(database)) {
      throw new IllegalArgumentException(
          "The pods of %s use the database %s, not %s. End the URL with its name."
              .formatted(environment, name, database));
    }
  }

  private static List<Path> tables(List<Path> folders) {
    return folders.stream()
        .flatMap(folder -> Folders.tables(folder).stream())
        .filter(file -> file.endsWith(Folders.TABLES))
        .map(Path::normalize)
        .distinct()
        .toList();
  }
}
