package io.twinbox.check;

import io.twinbox.config.SettingsCheck;
import java.util.List;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * A setting is misspelt, no longer exists, or has characters that are not what they seem.
 *
 * <pre>{@code
 * refused ledger/topic.properties: twinbox.consume.concurency=4
 * accepted ledger/topic.properties: twinbox.consume.concurrency=4
 * }</pre>
 */
final class UnknownSetting implements Rule {

  @Override
  public void files(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    report.addAll(SettingsCheck.check(settings));
  }
}
