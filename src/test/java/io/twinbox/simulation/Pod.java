package io.twinbox.simulation;

import static org.springframework.test.util.ReflectionTestUtils.getField;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;
import static org.springframework.test.util.ReflectionTestUtils.setField;

import com.google.pubsub.v1.PubsubMessage;
import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.TwinboxApplication;
import io.twinbox.consume.ManualWorkers;
import io.twinbox.database.Pause;
import io.twinbox.database.RestoreCheck;
import io.twinbox.start.RouteLoader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.Producer;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.support.DefaultComponent;
import org.apache.camel.support.DefaultConsumer;
import org.apache.camel.support.DefaultEndpoint;
import org.apache.camel.support.DefaultProducer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * A Twinbox process with its real routes, but without timers or a Pub/Sub client, so it works only
 * when a simulation step calls it. A crash disconnects its database until the step has ended.
 */
final class Pod implements AutoCloseable {

  final String name;
  final Path folder;

  final Map<String, Object> settings = new ConcurrentHashMap<>();

  /** Intercepts the SQL statements of the pod's routes, and may call {@link #crash}. */
  volatile Database.Wire wire = sql -> {};

  /** Stands in for publishing a batch to Pub/Sub, and returns the outcome as SQL parameters. */
  volatile Function<List<?>, Map<String, Object>> publisher;

  /** Whether the simulation has to make this pod write a new heartbeat. */
  boolean heartbeatIsDue;

  final ConfigurableApplicationContext beans;
  private final Supplier<Database> database;
  private final CamelContext camel;
  private final ManualWorkers workers;
  private boolean running;
  private volatile boolean working;
  private volatile boolean crashed;

  Pod(String name, Path folder, Supplier<Database> database, Map<String, Object> environment) {
    this.name = name;
    this.folder = folder;
    this.database = database;
    Map<String, Object> all = new HashMap<>(environment);
    all.put("twinbox.topic-dir", folder);
    all.put("spring.datasource.url", database.get().url);
    all.put(
        "spring.datasource.hikari.jdbc-url",
        Switchboard.add(name, () -> database.get().connect(this::send)));
    all.put("spring.datasource.driver-class-name", Switchboard.class.getName());
    all.put("spring.datasource.hikari.minimum-idle", 0);
    all.put("spring.jmx.enabled", false);
    all.put("camel.main.run-controller", false);
    all.put("camel.main.jmx-enabled", false);
    all.put("logging.level.root", System.getProperty("log", "OFF"));
    all.put("twinbox.produce.interval", "1h");
    beans =
        new SpringApplicationBuilder(TwinboxApplication.class)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .initializers((GenericApplicationContext context) -> takeOver(context))
            .run(all.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new));
    camel = beans.getBean(CamelContext.class);
    beans
        .getBeanProvider(ScheduledAnnotationBeanPostProcessor.class)
        .forEach(ScheduledAnnotationBeanPostProcessor::destroy);
    for (Pause pause : pauses()) {
      ((ExecutorService) getField(pause, "thread")).shutdown();
      setField(pause, "clock", (LongSupplier) () -> 0);
    }
    workers = camel.getRoute("consume") == null ? null : new ManualWorkers(beans, () -> !crashed);
  }

  private void takeOver(GenericApplicationContext context) {
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("pod", settings));
    // Remove the check that requires fsync. The test server never crashes, and fsync is slow.
    context.addBeanFactoryPostProcessor(factory -> {
      if (context.containsBeanDefinition("databaseCheck")) {
        context.removeBeanDefinition("databaseCheck");
      }
    });
    context.registerBean("scheduler-component", Manual.class, Manual::new);
    context
        .getBeanFactory()
        .addBeanPostProcessor(
            new BeanPostProcessor() {
              @Override
              public Object postProcessAfterInitialization(Object bean, String beanName) {
                return beanName.equals("google-pubsub-component") ? new Manual() : bean;
              }
            });
  }

  private Iterable<Pause> pauses() {
    return beans.getBeansOfType(Pause.class).values();
  }

  boolean isRunning() {
    return running;
  }

  void start() {
    running = false;
    crashed = false;
    RestoreCheck memory = beans.getBean(RestoreCheck.class);
    invokeMethod(memory, "forget");
    for (Pause pause : pauses()) {
      setField(pause, "id", UUID.randomUUID());
      setField(pause.hold(), "address", "host" + database.get().address);
      setField(pause.hold(), "isAddressRecorded", false);
    }
    reconnect();
    beans
        .getBeanFactory()
        .createBean(ClassUtils.resolveClassName("io.twinbox.database.NameCheck", null));
    running = true;
    heartbeat();
  }

  void reconnect() {
    beans.getBean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();
  }

  void stop() {
    running = false;
  }

  void crash() {
    crashed = true;
  }

  /** Writes the heartbeat and renews the consumer's lease, as a real process's timers do. */
  void heartbeat() {
    if (running) {
      for (Pause pause : pauses()) {
        pause.refresh();
        if (!pause.allowsWork()) {
          // Refresh again to confirm the pause in the database. The first refresh only read it.
          pause.refresh();
        }
      }
      if (workers != null) {
        Object lease = beans.getBean("consumerNameLease");
        invokeMethod(lease, "renew");
      }
      heartbeatIsDue = false;
    }
  }

  void reload() {
    invokeMethod(beans.getBean(RouteLoader.class), "loadConsumer", camel);
  }

  boolean produce(String route) {
    return work(
        "produce",
        () ->
            beans
                    .getBean(ProducerTemplate.class)
                    .send("direct:" + route, exchange -> {})
                    .getException()
                == null);
  }

  /** Returns false if the pod is not allowed to publish. */
  boolean dispatch() {
    work("dispatch", () -> poll("dispatch-scheduled"));
    work("dispatch", () -> poll("dispatch"));
    return work("dispatch", () -> poll("dispatch-ordered"));
  }

  boolean deliver(PubsubMessage message) {
    return work("consume", () -> workers.deliver(message, fill -> run("consume", fill)));
  }

  /** Tries to apply a stored message, and returns whether any was due. */
  boolean attemptStored() {
    return work("consume", () -> workers.attemptStored(() -> poll("replay")));
  }

  void maintain() {
    poll("retention");
  }

  void wake() {
    work("consume", () -> poll("wake"));
  }

  private boolean work(String part, BooleanSupplier work) {
    // produce is a job, which runs even while the other processes are stopped.
    if (!running && !part.equals("produce")) {
      return false;
    }
    Pause pause = beans.getBean(part + "Pause", Pause.class);
    if (part.equals("produce")) {
      pause.refresh();
    } else if (heartbeatIsDue) {
      heartbeat();
    }
    if (!pause.tryBegin()) {
      return false;
    }
    working = true;
    try {
      return work.getAsBoolean();
    } finally {
      working = false;
      pause.end();
      if (crashed && running) {
        start();
      }
      crashed = false;
    }
  }

  private boolean poll(String route) {
    try {
      run(route, exchange -> {});
    } catch (RuntimeException e) {
      if (!crashed) {
        throw e;
      }
    }
    return true;
  }

  private void run(String route, Consumer<Exchange> fill) {
    org.apache.camel.Consumer from = camel.getRoute(route).getConsumer();
    Exchange exchange = from.createExchange(true);
    fill.accept(exchange);
    try {
      from.getProcessor().process(exchange);
    } catch (Exception e) {
      exchange.setException(e);
    }
    if (exchange.getException() != null) {
      throw RuntimeCamelException.wrapRuntimeCamelException(exchange.getException());
    }
  }

  /** Fails every statement of a crashed pod except ROLLBACK, as a real crash also rolls back. */
  private void send(String sql) throws SQLException {
    if (working && !sql.startsWith("ROLLBACK")) {
      if (crashed) {
        throw died();
      }
      wire.send(sql);
    }
  }

  static SQLException died() {
    return new SQLException("The process has died", "XX000");
  }

  @Override
  public void close() {
    beans.close();
  }

  /** A Camel component that replaces the scheduler and Pub/Sub, and never triggers a route. */
  private final class Manual extends DefaultComponent {
    @Override
    protected Endpoint createEndpoint(String uri, String path, Map<String, Object> options) {
      options.clear();
      return new DefaultEndpoint(uri, this) {
        @Override
        public org.apache.camel.Consumer createConsumer(Processor route) {
          return new DefaultConsumer(this, route);
        }

        @Override
        public Producer createProducer() {
          return new DefaultProducer(this) {
            @Override
            public void process(Exchange exchange) {
              exchange
                  .getMessage()
                  .setBody(publisher.apply(exchange.getMessage().getBody(List.class)));
            }
          };
        }
      };
    }
  }
}
