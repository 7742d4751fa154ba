package io.twinbox.config;

import java.util.regex.Pattern;

/** Tells from the name of a setting, a header or a field whether its value may be a secret. */
public final class SecretNames {

  private static final String WORDS =
      "(?:key|secret|pass(?:word|wd|phrase)?|pwd?|token|credentials?)(?![a-z]|[._-](?:url|uri|path|query))";

  /** Is found in each name whose value is hidden in logs, refusals and traces. */
  public static final String HIDDEN =
      "(?i:(?!(?<=(?:idempotency|event|ordering)[._-]?)key)%s|auth(?!or\\b)|(?<![a-z])(?:sig|pin|otp)(?![a-z])|passcode|signature|assertion|cookie|session|jwt)"
          .formatted(WORDS);

  private static final Pattern HIDDEN_NAME = Pattern.compile(HIDDEN);
  private static final Pattern SECRET_SETTING = Pattern.compile("(?i)" + WORDS);

  private SecretNames() {}

  public static boolean isHidden(String name) {
    return HIDDEN_NAME.matcher(name).find();
  }

  /**
   * Returns whether a setting is certainly a secret. Some routes are refused for such a setting, so
   * a further name here could keep a project from starting.
   */
  public static boolean isSecretSetting(String name) {
    return SECRET_SETTING.matcher(name).find();
  }
}
