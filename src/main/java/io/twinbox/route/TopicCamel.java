package io.twinbox.route;

import io.twinbox.call.request.HttpSteps;
import io.twinbox.config.Secrets;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.JoinedDataSource;
import io.twinbox.errors.UriPath;
import io.twinbox.expression.ExactNumbers;
import io.twinbox.expression.VariableNames;
import io.twinbox.files.Snapshot;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.route.sql.tree.TableVersions;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.component.jdbc.JdbcComponent;
import org.apache.camel.component.properties.PropertiesComponent;
import org.apache.camel.component.sql.SqlComponent;
import org.apache.camel.dsl.support.SourceLoader;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.impl.engine.DefaultResourceLoader;
import org.apache.camel.impl.engine.DefaultResourceResolvers;
import org.apache.camel.model.errorhandler.NoErrorHandlerDefinition;
import org.apache.camel.spi.BeanRepository;
import org.apache.camel.spi.DataFormatCustomizer;
import org.apache.camel.spi.Registry;
import org.apache.camel.spi.Resource;
import org.apache.camel.spi.ResourceResolver;
import org.apache.camel.support.DefaultRegistry;
import org.apache.camel.support.ResourceSupport;
import org.apache.camel.support.SimpleRegistry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Sets Camel up, in the same way for a running process and for a command that checks or tests. */
public final class TopicCamel {

  /** Java's own limits refuse valid payloads, such as one that holds 400 KB of escaped XML. */
  private static final Map<String, String> XML_LIMITS =
      Map.of(
          "jdk.xml.elementAttributeLimit", "10000",
          "jdk.xml.entityExpansionLimit", "64000",
          "jdk.xml.entityReplacementLimit", "3000000",
          "jdk.xml.maxElementDepth", "0",
          "jdk.xml.maxGeneralEntitySizeLimit", "0",
          "jdk.xml.maxParameterEntitySizeLimit", "1000000",
          "jdk.xml.totalEntitySizeLimit", "50000000");

  private TopicCamel() {}

  public static CamelContext create(Environment settings, DataSource database) {
    Registry beans = new SimpleRegistry();
    beans.bind("dataSource", database);
    return create(settings, database, beans);
  }

  public static CamelContext create(
      Environment settings, DataSource database, BeanRepository beans) {
    CamelContext camel = new DefaultCamelContext(beans);
    // Disable JMX: nobody monitors this Camel context, and registering MBeans slows its startup.
    camel.disableJMX();
    setUp(camel, settings);
    setUpForConsumer(camel, settings, database);
    return camel;
  }

  public static void setUp(CamelContext camel, Environment settings) {
    XML_LIMITS.forEach(System.getProperties()::putIfAbsent);
    camel
        .getPropertiesComponent()
        .addOverrideProperty(
            "twinbox.topic-dir", UriPath.escape(TopicSettings.folder(settings).toString()));
    // By default, Camel prefers an environment variable to the value from Spring. Turn that off,
    // because Spring has already decided which source of a setting wins.
    ((PropertiesComponent) camel.getPropertiesComponent())
        .setEnvironmentVariableMode(PropertiesComponent.ENVIRONMENT_VARIABLES_MODE_FALLBACK);
    Registry beans = camel.getRegistry();
    beans.bind("routeSource", SourceLoader.class, RouteSource.LOADER);
    beans.bind(
        DefaultResourceLoader.RESOURCE_LOADER_KEY_PREFIX + "file",
        ResourceResolver.class,
        new FilesOfAnyName());
    // Disable Camel's error handler, so an exception propagates to whatever invoked the route.
    camel.getCamelContextExtension().setErrorHandlerFactory(new NoErrorHandlerDefinition());
  }

  /** Prepares Camel for steps that a project has written. */
  public static void setUpForOwnSteps(CamelContext camel, Environment settings) {
    ExactNumbers.addTo(camel);
    Secrets.addTo(camel, settings);
    VariableNames.allowColons(camel);
    camel.getRegistry().bind("micrometer-component", new Meters());
    // Record source locations, so that errors in routes written in Java have line numbers.
    camel.setSourceLocationEnabled(true);
  }

  public static void setUpForConsumer(
      CamelContext camel, Environment settings, DataSource database) {
    setUpForOwnSteps(camel, settings);
    Jars.addTo(camel, TopicSettings.folder(settings));
    // Make project code join the message's transaction, because writes on a separate connection
    // would survive a rollback. Only `sql` steps join the transaction by themselves.
    JoinedDataSource joined = new JoinedDataSource(database);
    camel
        .getCamelContextExtension()
        .setRegistry(new DefaultRegistry(new JoinedBeans(camel.getRegistry(), joined)));
    camel.getComponent("jdbc", JdbcComponent.class).setDataSource(joined);
    camel
        .getCamelContextExtension()
        .addContextPlugin(TableVersions.class, new TableVersions(System::nanoTime));
    camel.getRegistry().bind("sql-component", new CheckedUpdates());
    camel.getComponent("sql", SqlComponent.class).setDataSource(database);
    DataFormatCustomizer json =
        (name, format) -> {
          if (format instanceof JacksonDataFormat jackson) {
            Binder.get(settings).bind("camel.dataformat.jackson", Bindable.ofInstance(jackson));
          }
        };
    camel.getRegistry().bind("jacksonSettings", json);
    HttpSteps.addTo(camel, settings);
    camel
        .getCamelContextExtension()
        .addInterceptStrategy((_, step, target, _) -> Booking.around(step, target));
  }

  /** Resolves paths that contain + or %, which Camel would otherwise decode as in a URL. */
  private static final class FilesOfAnyName extends DefaultResourceResolvers.FileResolver {
    @Override
    public Resource createResource(String location, String escaped) {
      String path = UriPath.unescape(escaped);
      Path file = Path.of(path);
      Resource onDisk =
          super.createResource(
              location,
              Snapshot.exists(file) ? path.replace("%", "%25").replace("+", "%2B") : escaped);
      return Snapshot.covers(file) ? new KeptFile(location, onDisk.getURI()) : onDisk;
    }
  }

  private static final class KeptFile extends ResourceSupport {
    private final URI file;

    KeptFile(String location, URI file) {
      super("file", location);
      this.file = file;
    }

    @Override
    public boolean exists() {
      return Snapshot.exists(Path.of(file));
    }

    @Override
    public URI getURI() {
      return file;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      if (!exists()) {
        throw new FileNotFoundException(Path.of(file) + " does not exist");
      }
      return Snapshot.open(Path.of(file));
    }
  }
}
