package io.twinbox.config;

import static io.twinbox.config.Secrets.REFERENCE;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Remembers the values that {@link Secrets} has resolved, to find and redact them in texts. */
public final class SecretValues {

  /** A setting's value that comes from outside the properties files, and so may be a secret. */
  public record Value(String setting, String text, boolean isSecret, boolean isHidden) {}

  /** Shorter secrets are not redacted from errors, because they would match ordinary words. */
  private static final int MIN_HIDDEN_LENGTH = 6;

  private final Map<String, Value> values = new ConcurrentHashMap<>();

  void add(String setting, String name, String text) {
    String names = setting + " " + name;
    boolean isSecret = SecretNames.isSecretSetting(names);
    values.put(names, new Value(setting, text, isSecret, isSecret || SecretNames.isHidden(names)));
  }

  public List<Value> in(String text) {
    return values.values().stream()
        .filter(value -> !value.text.isEmpty() && text.contains(value.text))
        .toList();
  }

  /** Returns the values of the secret settings that routes have read so far. */
  public List<String> secretTexts() {
    return values.values().stream().filter(Value::isHidden).map(Value::text).toList();
  }

  /** Returns whether a text contains a secret, even a short or a URL-encoded one. */
  public boolean areIn(String text) {
    return !hide(text).equals(text)
        || in(text).stream().anyMatch(value -> value.isHidden && value.text.length() > 3);
  }

  /** Replaces each secret in an error's text with the name of its setting. */
  public String hide(String error) {
    String hidden = error;
    for (Value value : values.values()) {
      List<String> words = Splitter.onPattern("\\W+").omitEmptyStrings().splitToList(value.text);
      if (String.join("", words).length() >= MIN_HIDDEN_LENGTH
          && (value.isHidden || REFERENCE.matcher(value.text).find())) {
        // Also match the secret if the error has URL-encoded or dropped its punctuation.
        String forms =
            Pattern.quote(value.text) + "|" + String.join("(?:%(?:25)?\\p{XDigit}{2}|\\W)*", words);
        hidden = hidden.replaceAll(forms, Matcher.quoteReplacement("{{" + value.setting + "}}"));
      }
    }
    return hidden;
  }
}
