package io.twinbox.check;

import io.twinbox.config.KeyProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.route.EditableRoute;
import io.twinbox.route.MentionedFiles;
import io.twinbox.route.RouteCopy;
import io.twinbox.route.TopicCamel;
import io.twinbox.route.TopicCheck;
import io.twinbox.serve.Folder;
import io.twinbox.serve.RouteSets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.springframework.core.env.Environment;

/** Checks the copies of built-in routes against the project's other folders. */
public final class RouteCopyCheck {

  private static final String SET_FOR_EACH_EVENT =
      "Remove this step, and set the attribute for each event, in query.sql or with outbox_put.";

  /** Each copy is compared with all folders, whose settings are slow to read. */
  private final Map<Path, Folder> folders = new HashMap<>();

  List<Finding> check(Path dir, List<? extends Environment> served) {
    List<Finding> findings = new ArrayList<>();
    EditableRoute.copiedInto(dir).forEach(route -> misplaced(route, dir).ifPresent(findings::add));
    if (EditableRoute.PUBLISH.hasCopyIn(dir)) {
      try {
        findings.addAll(attributesInUse(dir, served));
      } catch (StartupException | IllegalArgumentException e) {
        // The checks of a single folder report a broken copy or setting.
      }
    }
    return findings;
  }

  public Optional<Finding> misplaced(EditableRoute route, Path dir) {
    return RouteSets.of(folder(dir), ofSameTopic(dir)).contains(route.routeSet)
        ? Optional.empty()
        : Optional.of(
            new Finding(
                route.fileIn(dir).toString(),
                0,
                "this folder does not run the route " + route.id,
                "The copy belongs in %s.".formatted(route.folderKind)));
  }

  private List<Finding> attributesInUse(Path dir, List<? extends Environment> served) {
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, ProcessorDefinition<?>> attribute :
        new RouteCopy(camelOf(dir, served), EditableRoute.PUBLISH, dir).attributes().entrySet()) {
      for (Folder other : ofSameTopic(dir)) {
        if (KeyProperties.of(TopicSettings.read(other.dir(), Map.of()))
            .parts()
            .contains("attributes." + attribute.getKey())) {
          findings.add(
              Finding.at(
                  attribute.getValue(),
                  "%s has this attribute in its message key, so it could skip or repeat events"
                      .formatted(Folders.name(other.dir())),
                  SET_FOR_EACH_EVENT));
        }
        for (Path file : readers(attribute.getKey(), other.dir(), camelOf(other.dir(), served))) {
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

  private static CamelContext camelOf(Path dir, List<? extends Environment> served) {
    for (Environment settings : served) {
      if (Folders.real(TopicSettings.folder(settings)).equals(Folders.real(dir))) {
        return TopicCamel.create(settings, TopicCheck.NO_DATABASE);
      }
    }
    return TopicCamel.create(TopicSettings.read(dir, Map.of()), TopicCheck.NO_DATABASE);
  }

  private List<Folder> ofSameTopic(Path dir) {
    String topic = folder(dir).topic();
    return Folders.in(List.of(Folders.project(dir).orElse(dir))).stream()
        .map(this::folder)
        .filter(other -> other.topic().equals(topic))
        .toList();
  }

  private Folder folder(Path dir) {
    return folders.computeIfAbsent(Folders.real(dir), Folder::readNames);
  }
}
