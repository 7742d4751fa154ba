package io.twinbox.check;

import io.twinbox.config.RequiredSettings;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.produce.TopicQuery;
import io.twinbox.route.FurtherFiles;
import io.twinbox.route.TopicCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * The checks of a folder's files that need neither Camel nor a database. Every process runs them
 * before it starts, and so does {@code check}. Routes are checked by {@link ConsumerFolder#guard}.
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
    mistakes.addAll(ofFiles(settings, routeSets));
    StartupException.throwIfAny(mistakes);
    process.requireCredentials(routeSets);
  }

  /** Returns the mistakes of a folder that is about to run as a part of its project. */
  public static List<Finding> inProject(ConfigurableEnvironment settings, List<String> routeSets) {
    List<Finding> mistakes = new ArrayList<>(ofFolder(settings, routeSets));
    missingSettings(settings, routeSets).ifPresent(mistakes::add);
    return mistakes;
  }

  /** Adds the mistakes that a pod finds in other ways, because it is told what to run. */
  static List<Finding> ofFolder(ConfigurableEnvironment settings, List<String> routeSets) {
    Path dir = TopicSettings.folder(settings);
    List<Finding> mistakes = ofFiles(settings, routeSets);
    mistakes.addAll(BindingCheck.check(settings));
    StartDateCheck.find(settings).ifPresent(mistakes::add);
    Map.of("dispatch", "twinbox.dispatch.topic", "consume", "subscription.name")
        .forEach((set, name) ->
            SettingsCheck.checkPubSubName(settings, name)
                .filter(it -> routeSets.contains(set))
                .ifPresent(mistakes::add));
    boolean namesConsumer =
        !TopicSettings.inFile(settings, "twinbox.consumer").orElse("").isBlank();
    if (!Folders.hasHandler(dir)
        && (Folders.hasCall(dir) || (namesConsumer && !Folders.hasQuery(dir)))) {
      mistakes.add(
          new Finding(
              dir.toString(),
              0,
              "This consumer has no handle.camel.yaml",
              "Add the handler, or leave out the folder with serve --without."));
    } else {
      mistakes.addAll(FurtherFiles.withoutHandler(dir));
    }
    return mistakes;
  }

  private static List<Finding> ofFiles(ConfigurableEnvironment settings, List<String> routeSets) {
    Path dir = TopicSettings.folder(settings);
    List<Finding> mistakes = SettingsCheck.check(settings);
    boolean hasValidSettings = mistakes.isEmpty();
    if (!routeSets.isEmpty()) {
      mistakes.addAll(MisnamedFiles.in(dir));
    }
    if (routeSets.contains("produce") && Folders.hasQuery(dir)) {
      List<Finding> ofQuery = TopicQuery.check(dir.resolve("query.sql"), settings);
      mistakes.addAll(
          ofQuery.isEmpty() && hasValidSettings ? ScheduleCheck.find(settings) : ofQuery);
    }
    if (routeSets.contains("maintain")) {
      mistakes.addAll(TopicCheck.checkSqlFiles(dir));
    }
    return mistakes;
  }

  private static Optional<Finding> missingSettings(Environment settings, List<String> routeSets) {
    return RequiredSettings.report(settings, RequiredSettings.unset(settings, routeSets));
  }
}
