package io.twinbox.operate;

import io.twinbox.config.SettingNames;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells an operator which step ends the trouble in a row of the operation overview. */
public final class Advice {
  private static final Properties TEXTS = SettingNames.load("io/twinbox/operate/advice.properties");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

  private Advice() {}

  /**
   * Replaces a row's advice_* columns with one column, advice, which tells the operator what to do.
   * It is null if the row is healthy.
   */
  static void addTo(Map<String, Object> row, String topic) {
    if (!(row.get("advice_cause") instanceof String cause)) {
      return;
    }
    String folder = (String) row.get("advice_folder");
    String selection = "--consumer=" + quote(folder);
    if ("outbox".equals(row.get("step"))) {
      selection = "--topic=" + quote(topic);
    } else if (folder.startsWith(topic + "/")) {
      String source = folder.substring(topic.length() + 1);
      selection = "--topic=%s --source=%s".formatted(quote(topic), quote(source));
    }
    String pair = quote(String.valueOf(row.get("advice_pair")));
    String served = String.valueOf(row.get("advice_served"));
    String request = "twinbox request-run --job=%s %s --reason=WHY --yes --wait";
    String produce =
        served.contains("produce")
            ? request.formatted("produce", selection)
            : "twinbox produce " + selection;
    String reconcile =
        served.contains("reconcile")
            ? request.formatted("reconcile", "--name=" + quote(folder))
            : "twinbox reconcile %s --scheduled".formatted(selection);
    Map<String, String> values =
        Map.of(
            "selection",
            selection,
            "topic",
            quote(topic),
            "folder",
            quote(folder),
            "pair",
            pair,
            "lookback",
            String.valueOf(row.get("advice_lookback")),
            "produce",
            produce,
            "reconcile",
            reconcile);
    String key = cause.replace(' ', '-');
    String text =
        PLACEHOLDER
            .matcher(TEXTS.getProperty(row.get("step") + "." + key, TEXTS.getProperty(key, "")))
            .replaceAll(name -> Matcher.quoteReplacement(values.get(name.group(1))));
    row.keySet().removeIf(column -> column.startsWith("advice_"));
    row.put("advice", "ok".equals(row.get("health")) ? null : text);
  }

  /** Quotes a word for a shell, if it needs that. */
  public static String quote(String text) {
    return text.matches("(--[\\w-]+=)?[\\w./:@+-]+")
        ? text
        : "'" + text.replace("'", "'\\''") + "'";
  }
}
