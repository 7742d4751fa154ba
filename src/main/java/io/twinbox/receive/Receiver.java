package io.twinbox.receive;

import com.google.common.util.concurrent.Uninterruptibles;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.receive.Refusal.Reason;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.component.platform.http.PlatformHttpConstants;
import org.apache.camel.component.platform.http.PlatformHttpEndpoint;
import org.apache.camel.component.platform.http.spi.PlatformHttpConsumer;
import org.apache.camel.component.platform.http.spi.PlatformHttpEngine;
import org.apache.camel.support.DefaultConsumer;
import org.apache.catalina.LifecycleException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Runs the route receive for each correctly signed request to a topic. As the engine of Camel's
 * platform-http, it decides what the route sees, which is nothing that was not signed.
 */
@Component(PlatformHttpConstants.PLATFORM_HTTP_ENGINE_NAME)
@ConditionalOnRouteSet("receive")
@DependsOnDatabaseInitialization
@EnableScheduling
public class Receiver implements PlatformHttpEngine, DisposableBean {

  private final String topic;
  private final String source;
  private final EventFields fields;
  private final Signatures signatures;
  private final Counts counts;
  private final LogAndRetry log;
  private final WebhookServer server;
  private final String path;
  private final int port;

  /** Leaves a connection for reports, or half of them for the folder's other route sets. */
  private final Semaphore connections;

  private volatile Route route;
  private volatile boolean hasStarted;

  Receiver(
      ReceiveProperties properties,
      Environment settings,
      JdbcClient jdbc,
      LogAndRetry log,
      Optional<WebhookServer> shared) {
    topic = settings.getRequiredProperty("topic.name");
    int pool =
        settings.getRequiredProperty("spring.datasource.hikari.maximum-pool-size", int.class);
    source = properties.source();
    fields = new EventFields(properties);
    this.log = log;
    boolean isAlone = TwinboxProperties.routeSets(settings).size() == 1;
    connections = new Semaphore(Math.max(1, isAlone ? pool - 1 : pool / 2), true);
    signatures = new Signatures(properties, settings);
    counts = new Counts(jdbc, topic, source);
    counts.start(signatures.fingerprints());
    path = "/webhooks/" + topic;
    server = shared.orElseGet(WebhookServer::new);
    port = server.add(path, this, properties);
  }

  /** Returns only once the request's event has been committed, by this or an earlier request. */
  void receive(HttpServletRequest request) throws Refusal {
    try (Body reader = new Body()) {
      Signatures.Claim claim = signatures.claim(request::getHeader);
      byte[] body = reader.read(request);
      signatures.verify(claim, body, Instant.now());
      Map<String, String> values =
          fields.read(body, request.getHeader(ReceiveProperties.WEBHOOK_ID));
      store(
          Map.ofEntries(
              Map.entry("topic", topic),
              Map.entry("source", source),
              Map.entry("event_key", fields.eventKey(values)),
              Map.entry("attributes", fields.attributes(values)),
              Map.entry("payload", body)));
      counts.add(Counts.ACCEPTED);
    } catch (Refusal refusal) {
      // The port opens before the route starts. Senders retry then, so that begins no alarm.
      if (hasStarted || refusal.status != Reason.UNAVAILABLE.status) {
        counts.add(refusal.getMessage());
      }
      throw refusal;
    }
  }

  private void store(Map<String, Object> event) throws Refusal {
    if (!Uninterruptibles.tryAcquireUninterruptibly(connections, Duration.ofSeconds(10))) {
      throw new Refusal(Reason.UNAVAILABLE);
    }
    try {
      if (!isRunning() || !route.run(event)) {
        throw new Refusal(Reason.UNAVAILABLE);
      }
    } finally {
      connections.release();
    }
  }

  private boolean isRunning() {
    return route != null && route.isStarted();
  }

  /** A route that somebody has stopped is silent, so the overview reports it as not running. */
  @Scheduled(fixedDelay = 5_000)
  void report() {
    if (isRunning()) {
      counts.report(signatures.fingerprints(), log);
    }
  }

  @Override
  public void destroy() throws LifecycleException {
    server.remove(path);
    counts.report(List.of(), log);
  }

  @Override
  public int getServerPort() {
    return port;
  }

  @Override
  public PlatformHttpConsumer createConsumer(PlatformHttpEndpoint endpoint, Processor steps) {
    route = new Route(endpoint, steps);
    return route;
  }

  private final class Route extends DefaultConsumer implements PlatformHttpConsumer {

    Route(PlatformHttpEndpoint endpoint, Processor steps) {
      super(endpoint, steps);
    }

    @Override
    protected void doStart() throws Exception {
      super.doStart();
      hasStarted = true;
    }

    boolean run(Map<String, Object> event) {
      Exchange exchange = getEndpoint().createExchange();
      exchange.getMessage().setBody(event);
      try {
        getProcessor().process(exchange);
      } catch (Exception e) {
        exchange.setException(e);
      }
      if (exchange.isFailed()) {
        log.handleException(null, exchange, exchange.getException());
      }
      // Success needs the statement's result, and not only the absence of an error.
      return exchange.getMessage().getBody() instanceof UUID && !exchange.isFailed();
    }

    @Override
    public PlatformHttpEndpoint getEndpoint() {
      return (PlatformHttpEndpoint) super.getEndpoint();
    }
  }
}
