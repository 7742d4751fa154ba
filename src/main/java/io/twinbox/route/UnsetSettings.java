package io.twinbox.route;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.SecretNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.TopicFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * The settings that a consumer's routes use, and that only production has. They get dummy values,
 * so that the routes can be checked and tested on another machine.
 *
 * @param others those that are neither secrets nor addresses, and so can mean anything
 */
public record UnsetSettings(List<Setting> secrets, List<Setting> addresses, List<Setting> others) {

  public static UnsetSettings of(ConsumerFolder folder, Environment settings) {
    UnsetSettings unset =
        new UnsetSettings(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Setting use : folder.settings()) {
      if (TopicSettings.lacks(settings, use.name())) {
        boolean isSecret =
            SecretNames.isSecretSetting(use.name())
                || folder.secrets().anyMatch(use.name()::equals);
        (isSecret ? unset.secrets : isAddress(use) ? unset.addresses : unset.others).add(use);
      }
    }
    return unset;
  }

  private static boolean isAddress(Setting use) {
    Pattern beginsUri =
        Pattern.compile("\\b(to|toD|uri):[\\s\"']*" + Pattern.quote("{{" + use.name() + "}}"));
    return use.name().equals(OwnVariables.PROVIDER)
        || beginsUri.matcher(TopicFile.beginning(use.file())).find();
  }

  /** Leaves the other settings unset, because a test's result could depend on them. */
  public void fillForTest(ConfigurableEnvironment settings) {
    fill(settings, List.of());
  }

  public void fillForCheck(ConfigurableEnvironment settings) {
    fill(settings, others);
  }

  private void fill(ConfigurableEnvironment settings, List<Setting> numbers) {
    Map<String, Object> values = new HashMap<>();
    secrets.forEach(use -> values.put(use.name(), use.name()));
    addresses.forEach(use ->
        values.put(use.name(), "https://%s.invalid".formatted(use.name().replace('_', '-'))));
    numbers.forEach(use -> values.put(use.name(), "1"));
    settings.getPropertySources().addFirst(new MapPropertySource("dummies", values));
  }
}
