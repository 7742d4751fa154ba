package io.twinbox.receive;

import io.twinbox.errors.Causes;
import io.twinbox.errors.StartupException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.modeler.Registry;
import org.springframework.util.StringUtils;

/**
 * The port for the webhooks of all topics in a process. It is open only while a topic uses it. It
 * is a Tomcat without any application, so it cannot serve the console or anything else.
 */
public final class WebhookServer {

  private static final int MAX_CONNECTIONS = 500;

  private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();
  private Tomcat tomcat;

  /** Returns the port, which the system has chosen if the setting is 0. */
  synchronized int add(String path, Receiver receiver, ReceiveProperties settings) {
    if (receivers.containsKey(path)) {
      throw new StartupException(
          "Two folders receive webhooks at " + path,
          "Keep twinbox.receive.* in one folder of the topic. Give each sender its own topic.");
    }
    if (receivers.isEmpty()) {
      open(settings);
    }
    receivers.put(path, receiver);
    return tomcat.getConnector().getLocalPort();
  }

  synchronized void remove(String path) throws LifecycleException {
    receivers.remove(path);
    if (receivers.isEmpty()) {
      tomcat.stop();
      tomcat.destroy();
    }
  }

  private void open(ReceiveProperties settings) {
    Registry.disableRegistry();
    HttpWithDeadline http = new HttpWithDeadline();
    Connector connector = new Connector(http);
    connector.setThrowOnFailure(true);
    connector.setPort(settings.port());
    if (!settings.address().isEmpty() && !connector.setProperty("address", settings.address())) {
      throw new StartupException(
          "twinbox.receive.address is not an address", "Write one such as 127.0.0.1 or 0.0.0.0.");
    }
    connector.setProperty("maxConnections", String.valueOf(MAX_CONNECTIONS));
    connector.setProperty("connectionTimeout", "10000");
    connector.setProperty("maxHttpRequestHeaderSize", "32768");
    connector.setProperty("useVirtualThreads", "true");
    connector.setProperty("continueResponseTiming", "onRead");
    tomcat = new Tomcat();
    tomcat.setBaseDir(System.getProperty("java.io.tmpdir"));
    tomcat.getHost().getParent().getPipeline().setBasic(new Paths(http));
    tomcat.setConnector(connector);
    try {
      tomcat.start();
    } catch (LifecycleException e) {
      throw new StartupException(
          "The port %d for webhooks cannot be opened: %s"
              .formatted(settings.port(), Causes.describe(e)),
          "Set TWINBOX_RECEIVE_PORT to a free port.");
    }
  }

  private final class Paths extends ValveBase {
    private final HttpWithDeadline http;

    Paths(HttpWithDeadline http) {
      this.http = http;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException {
      // Tomcat has already refused a malformed request.
      if (response.isError()) {
        return;
      }
      String path = Objects.toString(request.getDecodedRequestURI(), "");
      Receiver receiver = receivers.get(StringUtils.trimTrailingCharacter(path, '/'));
      if (receiver == null) {
        response.setStatus(HttpServletResponse.SC_NOT_FOUND);
      } else if (!request.getMethod().equals("POST")) {
        response.setStatus(HttpServletResponse.SC_METHOD_NOT_ALLOWED);
        response.setHeader("Allow", "POST");
      } else {
        try {
          receiver.receive(request);
          http.renew(request.getServletConnection());
          return;
        } catch (Refusal refusal) {
          response.setStatus(refusal.status);
          response.setContentType("text/plain");
          response.getOutputStream().print(refusal.getMessage() + "\n");
        }
      }
      // The connection's deadline must not cut off the next request, which may be a webhook.
      response.setHeader("Connection", "close");
    }
  }
}
