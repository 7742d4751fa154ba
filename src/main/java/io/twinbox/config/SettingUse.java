package io.twinbox.config;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A place where a text names a setting, as a placeholder such as <code>{{provider.url}}</code> or
 * in one of Simple's functions. The text may be a whole file, whose expressions are not known yet.
 *
 * @param opening what stands before the name
 * @param closing the braces after the name. There are none if a default follows
 */
public record SettingUse(int start, String opening, String name, String closing) {

  private static final Pattern USE =
      Pattern.compile(
          "((?:"
              + Secrets.STAND_IN
              + "|(?<!\\\\)\\{\\{[?!]*)(?:env:|sys:)?"
              + "|(?:\\$(?:simple)?)?\\{(?:properties(?:Exist)?|sysenv|env|sys)[.:]!?)([\\w.-]+)(?=(}}?|\\{\\{|\\$\\{|))");

  public static List<SettingUse> in(String text) {
    return USE.matcher(text)
        .results()
        .map(use -> new SettingUse(use.start(), use.group(1), use.group(2), use.group(3)))
        .toList();
  }

  public boolean isPlaceholder() {
    return opening.startsWith("{{");
  }

  /** Returns whether this is a setting of the folder, with no default. */
  public boolean isRequired() {
    return opening.equals("{{")
        ? closing.equals("}}")
        : opening.equals("${properties:") && closing.startsWith("}");
  }

  /** Returns whether Camel reads the process's environment directly, and not through Spring. */
  public boolean isOfProcess() {
    return opening.contains("env") || opening.contains("sys");
  }

  /** Returns whether the rest of the name is computed, as in <code>{{token.{{region}}}}</code>. */
  public boolean isComputed() {
    return closing.contains("{");
  }

  /**
   * Returns whether {@link Secrets} gives the value. Keys depend on this, so it must not change.
   */
  public boolean mayBeSecret() {
    return List.of("{{", "{{?", "{{env:", "{{?env:", "${properties:").contains(opening);
  }

  /** Returns the name with which Camel's properties component finds the value. */
  public String property() {
    return opening.endsWith("env:") ? "env:" + name : name;
  }

  @Override
  public String toString() {
    return opening + name + (isPlaceholder() ? "}}" : "}");
  }
}
