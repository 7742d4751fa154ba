package io.twinbox.local;

import io.twinbox.command.cli.Shell;
import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.config.StandIn;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The command and the environment variables with which {@code serve} uses the stand-ins of a local
 * run.
 */
final class ServeVariables {

  private static final String PUBLISHED_TO = "twinbox.dispatch.topic";

  private ServeVariables() {}

  /** After {@code run topics}, serve must not load other projects in the same repository. */
  static String command(List<Path> roots) {
    boolean isInTopics =
        roots.stream()
            .map(Folders::absolute)
            .allMatch(root ->
                Folders.project(root)
                    .filter(top -> root.startsWith(top.resolve("topics")))
                    .isPresent());
    return Shell.program() + (isInTopics ? " serve topics" : " serve");
  }

  static Map<String, String> of(Backends backends, List<Folder> folders, String webhookPort) {
    Map<String, String> settings = backends.settings();
    // Even without a local BigQuery, no query may reach Google.
    settings.putIfAbsent("bigquery.emulator.host", "127.0.0.1:1");
    settings.put(StandIn.URL_FOR_SERVE, backends.provider.url());
    settings.put(StandIn.DATABASE, backends.url());
    settings.put(StandIn.ALLOWED_HOSTS, "");
    settings.put("server.address", "127.0.0.1");
    settings.put("spring.security.user.password", "local");
    settings.put("twinbox.restore.instance", "local");
    // serve takes this setting, and those of calls, only for one folder at a time.
    settings.remove(PUBLISHED_TO);
    for (Folder folder : folders) {
      if (TopicSettings.inFile(TopicSettings.read(folder.dir(), Map.of()), PUBLISHED_TO)
          .isPresent()) {
        settings.put(folder.prefix() + PUBLISHED_TO, folder.pubSubTopic());
      }
      if (folder.has("call.camel.yaml")) {
        settings.put(folder.prefix() + OwnVariables.PROVIDER, backends.provider.url());
        settings.put(folder.prefix() + "provider.key", "local");
        settings.put(folder.prefix() + "provider.password", "local");
      }
      if (folder.receives() && webhookPort != null) {
        settings.put(LocalTwinboxes.WEBHOOK_PORT, webhookPort);
        settings.put("twinbox.receive.address", "127.0.0.1");
        settings.put(
            folder.prefix() + LocalTwinboxes.SECRET, LocalTwinboxes.secret(folder, Map.of()));
        settings.put(folder.prefix() + "twinbox.receive.old-secret", "");
      }
    }
    Map<String, String> variables = new TreeMap<>();
    settings.forEach((name, value) -> variables.put(SettingNames.variable(name), value));
    return variables;
  }
}
