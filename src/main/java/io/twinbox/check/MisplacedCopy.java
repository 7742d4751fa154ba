package io.twinbox.check;

import io.twinbox.config.KeyProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Folder;
import io.twinbox.project.Project;
import io.twinbox.project.RouteSets;
import io.twinbox.route.EditableRoute;
import io.twinbox.route.MentionedFiles;
import io.twinbox.route.RouteCopy;
import io.twinbox.route.TopicCamel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;

/**
 * A copy of a built-in route is in a folder that does not run it, or adds an attribute on which a
 * consumer relies.
 *
 * <pre>{@code
 * refused ledger/produce.camel.yaml: COPY
 * accepted ledger/consume.camel.yaml: COPY
 * }</pre>
 */
public final class MisplacedCopy implements Rule {

  private static final String SET_FOR_EACH_EVENT =
      "Remove this step, and set the attribute for each event, in query.sql or with outbox_put.";

  @Override
  public void project(Project project, Report report) {
    project.folders().forEach(dir -> report.addAll(check(project, dir)));
  }

  private static List<Finding> check(Project project, Path dir) {
    List<Finding> findings = new ArrayList<>();
    EditableRoute.copiedInto(dir)
        .forEach(route -> find(project, route, dir).ifPresent(findings::add));
    if (EditableRoute.PUBLISH.hasCopyIn(dir)) {
      try {
        findings.addAll(attributesInUse(project, dir));
      } catch (StartupException | IllegalArgumentException e) {
        // The checks of a single folder report a broken copy or setting.
      }
    }
    return findings;
  }

  public static Optional<Finding> find(Project project, EditableRoute route, Path dir) {
    return RouteSets.of(project.folder(dir), project.ofSameTopic(dir)).contains(route.routeSet)
        ? Optional.empty()
        : Optional.of(
            new Finding(
                route.fileIn(dir).toString(),
                0,
                "this folder does not run the route " + route.id,
                "The copy belongs in %s.".formatted(route.folderKind)));
  }

  private static List<Finding> attributesInUse(Project project, Path dir) {
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, ProcessorDefinition<?>> attribute :
        new RouteCopy(
                TopicCamel.create(project.settings(dir), TopicCheck.NO_DATABASE),
                EditableRoute.PUBLISH,
                dir)
            .attributes()
            .entrySet()) {
      for (Folder other : project.ofSameTopic(dir)) {
        if (KeyProperties.of(project.settings(other.dir()))
            .parts()
            .contains("attributes." + attribute.getKey())) {
          findings.add(
              Finding.at(
                  attribute.getValue(),
                  "%s has this attribute in its message key, so it could skip or repeat events"
                      .formatted(Folders.name(other.dir())),
                  SET_FOR_EACH_EVENT));
        }
        for (Path file :
            readers(
                attribute.getKey(),
                other.dir(),
                TopicCamel.create(project.settings(other.dir()), TopicCheck.NO_DATABASE))) {
          findings.add(
              Finding.at(
                  attribute.getValue(),
                  "%s reads this attribute, but would miss it after a restore, because it is not in the outbox"
                      .formatted(file),
                  SET_FOR_EACH_EVENT
                      + " If that file means the payload's field, write :#${body[%s]} there. Otherwise, rename the attribute."
                          .formatted(attribute.getKey())));
        }
      }
    }
    return findings;
  }

  /** Finds a consumer's files that read a header. The copy of consume may, as it only observes. */
  private static List<Path> readers(String header, Path dir, CamelContext camel) {
    if (!Folders.hasHandler(dir)) {
      return List.of();
    }
    Pattern use =
        Pattern.compile(
            "(?iU)(\\bheader(s|As)?[.:(\\[]\\W*(expression\\W+)?|:[#?](in:)?)"
                + Pattern.quote(header)
                + "(?![\\w-])");
    Stream<Path> routesAndTheirFiles =
        Folders.list(dir, "*.camel.yaml").stream()
            .filter(file -> !file.equals(EditableRoute.CONSUME.fileIn(dir)))
            .flatMap(file ->
                Stream.concat(Stream.of(file), MentionedFiles.inFile(file, camel).stream()));
    // A message may choose a statement, so also read those that no route names.
    return Stream.concat(routesAndTheirFiles, Folders.list(dir, "*.sql").stream())
        .map(Folders::absolute)
        .distinct()
        .filter(file -> Files.isRegularFile(file) && use.matcher(TopicFile.beginning(file)).find())
        .toList();
  }
}
