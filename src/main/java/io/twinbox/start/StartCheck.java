package io.twinbox.start;

import static org.springframework.boot.context.properties.EnableConfigurationProperties.VALIDATOR_BEAN_NAME;

import io.twinbox.check.InvalidSetting;
import io.twinbox.check.Rules;
import io.twinbox.config.RequiredSettings;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * Keeps a process from starting if its settings or files have a mistake. {@link RouteLoader} checks
 * its routes.
 */
@Component
public class StartCheck implements BeanFactoryPostProcessor {

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ConfigurableEnvironment settings = beans.getBean(ConfigurableEnvironment.class);
    List<String> routeSets = TwinboxProperties.routeSets(settings);
    SettingsCheck process = new SettingsCheck(settings);
    List<Finding> mistakes = new ArrayList<>(process.ofProcess());
    missingSettings(settings, routeSets).ifPresent(mistakes::add);
    mistakes.addAll(Rules.ofFiles(settings, routeSets));
    StartupException.throwIfAny(mistakes);
    process.requireCredentials(routeSets);
    beans.registerSingleton(VALIDATOR_BEAN_NAME, InvalidSetting.VALIDATOR.get());
  }

  /** Returns the mistakes of a folder that is about to run as a part of its project. */
  public static List<Finding> inProject(ConfigurableEnvironment settings, List<String> routeSets) {
    List<Finding> mistakes = Rules.ofFolder(settings, routeSets);
    missingSettings(settings, routeSets).ifPresent(mistakes::add);
    return mistakes;
  }

  private static Optional<Finding> missingSettings(Environment settings, List<String> routeSets) {
    return RequiredSettings.report(settings, RequiredSettings.unset(settings, routeSets));
  }
}
