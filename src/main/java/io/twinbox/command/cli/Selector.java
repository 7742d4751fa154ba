package io.twinbox.command.cli;

import io.twinbox.command.cli.NamedFolders.Named;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.Trait;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/**
 * Finds the settings of the topic or consumer that --topic or --consumer names. The settings come
 * from its folder or, without a folder, from what its processes have recorded in the database.
 */
public final class Selector {

  private static final String OPTIONS = SqlOperations.SELECTION;
  private static final String START = "selection.start";
  private static final String IS_RECORDED = "selection.is-recorded";

  private final Environment start;
  private final Selection wanted;
  private final String command;
  private final NamedFolders project;
  private final Function<Named, String> nameOf;
  private final String kind;
  private final String name;

  public Selector(Environment start, Selection wanted, String command) {
    this.start = start;
    this.wanted = wanted;
    this.command = command;
    project = new NamedFolders(TopicSettings.folder(start));
    boolean isTopic = wanted.consumer() == null;
    nameOf = isTopic ? Named::topic : Named::consumer;
    kind = isTopic ? "topic" : "consumer";
    name = isTopic ? wanted.topic() : wanted.consumer();
  }

  /**
   * Returns the folders that --topic, --consumer and --source select. Throws if the command works
   * on a single query, but the selected topic has several.
   */
  private List<Named> folders() {
    List<Named> queries = project.queries(name);
    if (!Trait.ONE_QUERY.appliesTo(command)
        || !wanted.equals(new Selection(name, null))
        || queries.isEmpty()) {
      return project.find(wanted);
    }
    List<String> options =
        queries.stream().map(it -> "--source=" + Shell.quote(it.source())).distinct().toList();
    if (options.size() > 1) {
      throw new IllegalArgumentException(
          "The topic %s has several queries. Add %s."
              .formatted(name, String.join(" or ", options)));
    }
    return queries;
  }

  public Environment settings() throws SQLException {
    project.requireValid(name);
    if (command.equals("request-run") && wanted.consumer() == null) {
      // The service knows the topic's queries and consumers, so do not pick one of them here.
      Named topic =
          new Named(
              TopicSettings.folder(start),
              project.fullName(name),
              "",
              Objects.toString(wanted.source(), ""));
      return settings(topic, Map.of("twinbox.source", topic.source()));
    }
    List<Named> found = folders();
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "%s matches several folders: %s. Give the full name, or go to the folder that you mean and run the command without this option."
              .formatted(
                  wanted,
                  found.stream()
                      .map(it -> "%s (%s)".formatted(nameOf.apply(it), it.dir()))
                      .collect(Collectors.joining(", "))));
    } else if (found.size() == 1) {
      if (needsFolder() && project.hasOverriddenNames()) {
        throw new IllegalArgumentException(
            "TOPIC_NAME or TWINBOX_CONSUMER is set, and would apply to every folder that %s reads. Unset it, or leave out %s."
                .formatted(command, wanted));
      }
      requireNoNamesake(found.get(0));
      return settings(found.get(0), Map.of());
    }
    Named own = Named.of(start);
    boolean isOwn =
        nameOf.apply(own).equals(name)
            && hasWantedTopic(own.topic())
            && hasWantedSource(own.source());
    // Reuse this process's settings if they match the options. A consumer's settings do not match
    // --topic alone, because they would hide the topic's other consumers.
    if (isOwn && (wanted.consumer() != null || own.isTopic())) {
      return settings(own, Map.of());
    }
    if (needsFolder()) {
      throw missingFolder(own);
    }
    return recordedSettings(own);
  }

  private IllegalArgumentException missingFolder(Named own) {
    return new IllegalArgumentException(
        "%s needs the folder of the %s, which is not here. Check the name, or run it in that %s's project or pod.%s"
            .formatted(command, describe(), kind, choices(Stream.of(nameOf.apply(own)))));
  }

  private String describe() {
    boolean hasBoth = wanted.consumer() != null && wanted.topic() != null;
    return kind
        + " "
        + name
        + (hasBoth ? " of the topic " + wanted.topic() : "")
        + (wanted.source() == null ? "" : " with the source " + wanted.source());
  }

  private boolean needsFolder() {
    return Trait.NEEDS_FOLDER.appliesTo(command);
  }

  private boolean hasWantedTopic(String topic) {
    return wanted.topic() == null || project.fullName(wanted.topic()).equals(topic);
  }

  private boolean hasWantedSource(String source) {
    return wanted.source() == null || wanted.source().equals(source);
  }

  /**
   * Throws if --topic or --consumer means one thing as a folder name, and another in the database.
   * Preferring the folder would be unsafe, as Twinbox suggests commands with the database's names.
   */
  private void requireNoNamesake(Named folder) throws SQLException {
    String full = nameOf.apply(folder);
    if (!full.equals(name)
        && !needsFolder()
        && start.containsProperty("spring.datasource.url")
        && recorded().anyMatch(it -> it.name().equals(name) && hasWantedTopic(it.topic()))) {
      throw new IllegalArgumentException(
          "%1$s is the folder of the %2$s %3$s, but the database also has a %2$s %1$s. If you mean the folder, write --%2$s=%3$s. If you mean the %2$s in the database, run the command outside this project."
              .formatted(name, kind, full));
    }
  }

  private Environment recordedSettings(Named own) throws SQLException {
    List<RecordedName> all = recorded().toList();
    RecordedName found =
        all.stream()
            .filter(it -> it.name().equals(name) && hasWantedTopic(it.topic()))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "There is no %s.%s"
                        .formatted(describe(), choices(all.stream().map(RecordedName::name)))));
    if (!hasWantedSource(found.source())) {
      throw missingFolder(own);
    }
    if (Trait.NEEDS_KEY.appliesTo(command)
        && (found.topic().isEmpty() || found.keyParts() == null)) {
      throw new IllegalArgumentException(
          "The database does not know for certain which topic and message key %s uses. Run %s in that consumer's project or pod."
              .formatted(name, command));
    }
    return settings(
        new Named(own.dir(), found.topic(), wanted.consumer() == null ? "" : name, found.source()),
        Map.ofEntries(
            Map.entry(IS_RECORDED, true),
            Map.entry("twinbox.source", found.source()),
            Map.entry("twinbox.produce.from", ""),
            Map.entry("twinbox.consume.key-attribute", "outbox_id"),
            Map.entry(
                "twinbox.consume.key",
                Objects.requireNonNullElse(found.keyParts(), KeyProperties.OUTBOX_ID))));
  }

  private Stream<RecordedName> recorded() throws SQLException {
    return RecordedName.in(new Databases(start).distinct()).stream()
        .filter(it -> it.kind().equals(kind));
  }

  private String choices(Stream<String> others) {
    Set<String> names = new TreeSet<>(Stream.concat(project.names(nameOf), others).toList());
    names.remove("");
    return names.isEmpty()
        ? ""
        : " The %ss here are: %s.".formatted(kind, String.join(", ", names));
  }

  private Environment settings(Named folder, Map<String, Object> others) {
    if (folder.consumer().isEmpty() && Trait.NEEDS_CONSUMER.appliesTo(command)) {
      throw new IllegalArgumentException(
          "%s works on one consumer, so add --consumer. To see what is stuck for all consumers, run: %s failures %s"
              .formatted(command, Shell.program(), wanted));
    }
    if (!folder.isTopic() && Trait.NEEDS_SOURCE.appliesTo(command)) {
      throw new IllegalArgumentException(
          "%s works on a topic's query, so give --topic instead of --consumer.".formatted(command));
    }
    Map<String, Object> names = new HashMap<>(others);
    names.put("twinbox.topic-dir", folder.dir().toString());
    names.put("topic.name", folder.topic());
    names.put("twinbox.consumer", folder.consumer());
    names.put(OPTIONS, wanted.toString());
    names.put(START, TopicSettings.folder(start).toString());
    return TopicSettings.readAgain(start, names, LocalRunSettings.SOURCES);
  }

  /** Returns the --topic and --consumer options that selected these settings, or null. */
  public static String options(Environment settings) {
    return settings.getProperty(OPTIONS);
  }

  /** Returns the default folder, which applies unless --topic or --consumer selects another. */
  public static Path start(Environment settings) {
    return Path.of(settings.getProperty(START, TopicSettings.folder(settings).toString()));
  }

  /** Returns whether the settings came from the database, rather than from a local folder. */
  public static boolean isRecorded(Environment settings) {
    return settings.containsProperty(IS_RECORDED);
  }
}
