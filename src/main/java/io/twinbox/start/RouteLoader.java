package io.twinbox.start;

import io.twinbox.check.Rules;
import io.twinbox.config.Secrets;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.route.BuiltInRoutes;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.EditableRoute;
import io.twinbox.route.RouteCopy;
import io.twinbox.route.TopicCamel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.TypeConverter;
import org.apache.camel.spring.boot.CamelContextConfiguration;
import org.apache.camel.support.SimpleTypeConverter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Loads the routes of this process's route sets, and the topic's handler. */
@Component
public class RouteLoader implements CamelContextConfiguration {

  private static final Logger LOG = LoggerFactory.getLogger(RouteLoader.class);

  private final DataSource dataSource;
  private final TwinboxProperties properties;
  private final Environment settings;
  private final ApplicationEventPublisher events;
  private boolean runsOriginalApply;

  RouteLoader(
      DataSource dataSource,
      TwinboxProperties properties,
      Environment settings,
      ApplicationEventPublisher events) {
    this.settings = settings;
    this.events = events;
    this.dataSource = dataSource;
    this.properties = properties;
  }

  @Override
  public void beforeApplicationStart(CamelContext camel) {
    TopicCamel.setUp(camel, settings);
    boolean consumes = properties.routes().contains("consume");
    if (consumes) {
      TopicCamel.setUpForConsumer(camel, settings, dataSource);
    } else if (!EditableRoute.copiedInto(properties.topicDir()).isEmpty()) {
      TopicCamel.setUpForOwnSteps(camel, settings);
    }
    for (String set : properties.routes()) {
      for (String file : BuiltInRoutes.files(set, "*")) {
        EditableRoute.named(file.replace(".camel.yaml", ""))
            .ifPresentOrElse(
                route -> loadEditable(camel, route), () -> BuiltInRoutes.load(camel, set, file));
      }
    }
    for (Class<?> body : List.of(byte[].class, String.class, ArrayList.class)) {
      skipMapConversion(camel, body);
    }
    if (consumes) {

      loadConsumer(camel);
    }
  }

  /** The routes that were loaded before keep running if the folder has a mistake. */
  void loadConsumer(CamelContext camel) {
    ConsumerFolder folder = new ConsumerFolder(camel, properties.topicDir());
    folder.requireSettings(Secrets.of(camel).asEnvironment());
    Rules.guard(folder, dataSource, null).forEach(warning -> LOG.warn("{}", warning));
    events.publishEvent(folder);
    folder.start();
    if (folder.apply != null || !runsOriginalApply) {
      folder.loadApply();
      logEdit(EditableRoute.APPLY, folder.apply);
    }
    runsOriginalApply = folder.apply == null;
  }

  private void loadEditable(CamelContext camel, EditableRoute route) {
    // The route apply is loaded and reloaded with the handler.
    if (route == EditableRoute.APPLY) {
      return;
    }
    RouteCopy copy = null;
    if (route.hasCopyIn(properties.topicDir())) {
      copy = new RouteCopy(camel, route, properties.topicDir());
      Rules.guard(copy, dataSource).forEach(warning -> LOG.warn("{}", warning));
    }
    route.load(camel, copy);
    logEdit(route, copy);
  }

  private static void logEdit(EditableRoute route, RouteCopy copy) {
    if (copy != null) {
      EditableRoute.log.info("The built-in route {} is edited in {}.", route.id, copy.path());
    }
  }

  @Override
  public void afterApplicationStart(CamelContext camel) {
    // The routes run.
  }

  /**
   * For each parameter of a statement, Camel tries to make a map of the body, and searches all
   * converters for a way each time. There is none.
   */
  private static void skipMapConversion(CamelContext camel, Class<?> body) {
    camel
        .getTypeConverterRegistry()
        .addTypeConverter(
            Map.class,
            body,
            new SimpleTypeConverter(false, (type, exchange, value) -> TypeConverter.MISS_VALUE));
  }
}
