package io.twinbox.dev.deploy;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.QueryText;
import io.twinbox.config.SettingNames;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A setting that names an external service or a dataset, and so needs a value per environment.
 *
 * @param value the setting's value in topic.properties
 */
public record Destination(Path folder, String setting, String value) {

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w.-]+)");

  public static List<Destination> in(Path folder) {
    Properties file = new Properties();
    try {
      file.load(new StringReader(TopicFile.read(folder.resolve("topic.properties"))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Set<String> settings = new TreeSet<>(file.stringPropertyNames());
    settings.removeIf(name ->
        name.matches("(twinbox|spring|management)\\..*")
            || !(name.equals(OwnVariables.PROVIDER)
                || file.getProperty(name).matches("(?is).*https?://.*")));
    queries(folder).forEach(query -> settings.addAll(QueryText.settingsIn(query)));
    return settings.stream()
        .map(name -> new Destination(folder, name, file.getProperty(name, "")))
        .toList();
  }

  static List<Path> queries(Path folder) {
    return Folders.list(folder, "{query.sql,[!.]*.totals.bigquery.sql}");
  }

  /**
   * Returns whether overriding this URL could also change another folder's URL. For example, the
   * environment variable PROVIDER_URL overrides provider.url in every folder.
   */
  boolean isSharedAmong(List<Destination> all) {
    boolean isProvider = setting.equals(OwnVariables.PROVIDER);
    return variable().equals(SettingNames.variable(setting))
        && (isProvider || value.contains("://"))
        && (isProvider
            || all.stream().anyMatch(other -> other.setting.equals(setting) && !equals(other)));
  }

  /** Returns the name of the environment variable that supplies this setting's value. */
  public String variable() {
    Matcher reference = REFERENCE.matcher(value);
    return SettingNames.variable(reference.find() ? reference.group(1) : setting);
  }
}
