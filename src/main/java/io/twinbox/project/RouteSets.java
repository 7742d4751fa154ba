package io.twinbox.project;

import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which route sets each folder of a project runs. */
public final class RouteSets {

  /** The name with which {@code serve --without} turns off the nightly reconcile job. */
  public static final String RECONCILE = "reconcile";

  private static final Pattern LEFT_OUT =
      Pattern.compile("(?s)(.*?)(?:(?:^|:)(produce|receive|dispatch|consume|maintain|reconcile))?");

  private RouteSets() {}

  public static List<String> of(Folder folder, List<Folder> project) {
    List<String> routes = new ArrayList<>();
    if (Folders.hasQuery(folder.dir())) {
      routes.add("produce");
    }
    if (folder.receives()) {
      routes.add("receive");
    }
    if (!folder.topic().isEmpty() && folder.equals(publisher(folder, project))) {
      routes.add("dispatch");
    }
    if (folder.isConsumer()) {
      routes.add("consume");
    }
    routes.add("maintain");
    boolean hasTotals = !Folders.totals(folder.dir()).isEmpty();
    if (routes.contains("produce")
        || (folder.isConsumer() && (hasTotals || !folder.topic().isEmpty()))) {
      routes.add(RECONCILE);
    }
    return routes;
  }

  /**
   * Returns the folder that runs the dispatcher for the given folder's topic. The topic's own
   * folder is preferred, because the folders of its consumers may lack the topic's settings.
   */
  private static Folder publisher(Folder folder, List<Folder> project) {
    return project.stream()
        .filter(other -> !other.topic().isEmpty() && other.topic().equals(folder.topic()))
        .min(Comparator.comparing(other -> other.isConsumer() && !Folders.hasQuery(other.dir())))
        .orElse(folder);
  }

  /**
   * Returns the route sets that each folder runs, minus those excluded with --without. Excluding a
   * folder also excludes its subfolders. No other folder takes over the excluded work.
   *
   * @param leftOut the values of --without, each a route set, a folder, or FOLDER:ROUTE_SET
   */
  public static Map<Folder, List<String>> without(
      List<String> leftOut, Path root, List<Folder> project) {
    Map<Folder, List<String>> routes = new LinkedHashMap<>();
    project.forEach(folder -> routes.put(folder, of(folder, project)));
    for (String option :
        leftOut.stream().map(String::strip).filter(text -> !text.isEmpty()).toList()) {
      Matcher parts = LEFT_OUT.matcher(option);
      Path dir = Folders.absolute(root.resolve(parts.matches() ? parts.group(1) : option));
      List<Folder> folders =
          project.stream()
              .filter(folder -> Folders.absolute(folder.dir()).startsWith(dir))
              .toList();
      if (folders.isEmpty()) {
        throw new StartupException(
            "--without=%s names neither a route set nor a folder of the project".formatted(option),
            "Write produce, receive, dispatch, consume, maintain or reconcile, a folder such as %s, or both as FOLDER:consume."
                .formatted(
                    Folders.absolute(root).relativize(Folders.absolute(project.get(0).dir()))));
      }
      folders.forEach(folder ->
          routes.get(folder).removeIf(set -> parts.group(2) == null || set.equals(parts.group(2))));
    }
    routes.values().removeIf(List::isEmpty);
    if (routes.isEmpty() || routes.containsValue(List.of(RECONCILE))) {
      throw new StartupException("--without leaves no route set to run", "Keep at least maintain.");
    }
    return routes;
  }
}
