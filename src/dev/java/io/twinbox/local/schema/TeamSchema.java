package io.twinbox.local.schema;

import io.twinbox.database.SqlResources;
import io.twinbox.local.schema.PsqlScript.Step;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** The user's tables from the business-tables.sql files. They are created after Twinbox's own. */
public final class TeamSchema {

  private static final Pattern OUTBOX =
      PsqlScript.pattern(
          "CREATE TABLE (?:IF NOT EXISTS )?(?:\"([^\"]+)\"|(\\w+))\\.\"?pubsub_outbox\"? ?\\(");

  private static final Pattern QUALIFIED = Pattern.compile("(?:\"([^\"]+)\"|(\\w+))\\.\"?(\\w+)");

  private final ThrowawayServer server;
  final PsqlScript script;

  /**
   * The dumps that also contain Twinbox's tables. Their statements about Twinbox's objects are
   * skipped, because they may be from another version.
   */
  private final Set<Path> dumpsWithTwinbox = new HashSet<>();

  private String home = "public";

  /** Parses the SQL files, or throws an exception with the file and line of a mistake. */
  public TeamSchema(List<Path> files, ThrowawayServer server) {
    this.server = server;
    script = new PsqlScript(files, server.consumer());
    for (Step step : script.sessions.stream().flatMap(List::stream).toList()) {
      Matcher outbox = OUTBOX.matcher(step.text());
      if (outbox.lookingAt()) {
        home = schema(outbox);
        dumpsWithTwinbox.add(step.file());
      }
    }
  }

  private static String schema(Matcher name) {
    return name.group(name.start(1) < 0 ? 2 : 1);
  }

  public String home() {
    return home;
  }

  /** Creates the user's tables. The database must contain Twinbox's tables and nothing else. */
  public void loadInto(String database) {
    NamedParameterJdbcTemplate jdbc = new NamedParameterJdbcTemplate(server.dataSource(database));
    Set<String> ours = new HashSet<>();
    if (!dumpsWithTwinbox.isEmpty()) {
      String names = SqlResources.read("io/twinbox/local/schema/twinbox-names.sql");
      ours.addAll(jdbc.queryForList(names, Map.of("schema", home), String.class));
    }
    Loader loader = new Loader(server, database);
    for (List<Step> session : script.sessions) {
      loader.run(session.stream().filter(step -> !isAbout(step, ours)).toList());
    }
    jdbc.getJdbcOperations()
        .execute(
            SqlResources.read("io/twinbox/local/schema/twinbox-first.sql")
                .replace("%NAME%", Loader.literal(home)));
  }

  private boolean isAbout(Step step, Set<String> names) {
    Matcher name = QUALIFIED.matcher(step.text());
    return dumpsWithTwinbox.contains(step.file())
        && name.find()
        && schema(name).equals(home)
        && names.contains(name.group(3));
  }
}
