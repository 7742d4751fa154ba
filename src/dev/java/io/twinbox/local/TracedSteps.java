package io.twinbox.local;

import com.google.common.base.Ascii;
import com.google.common.xml.XmlEscapers;
import io.twinbox.config.SecretNames;
import io.twinbox.config.Secrets;
import java.util.List;
import java.util.Objects;
import org.apache.camel.CamelContext;
import org.apache.camel.api.management.ManagedResource;
import org.apache.camel.component.properties.PropertiesComponent;
import org.apache.camel.impl.debugger.BacklogTracer;
import org.apache.camel.management.mbean.ManagedBacklogTracer;
import org.apache.camel.spi.BacklogTracerEventMessage;
import org.apache.camel.util.json.JsonArray;
import org.apache.camel.util.json.JsonObject;
import org.apache.camel.util.json.Jsoner;

/**
 * The MBean that Hawtio's tab Trace reads. Camel's own XML shows secrets, and is malformed as soon
 * as an endpoint has two options.
 */
@ManagedResource(description = "The traced steps of a local run")
public final class TracedSteps extends ManagedBacklogTracer {

  private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"?";

  /** Matches a secret's name, and then a string, a placeholder, a nested field or plain text. */
  private static final String SECRET_FIELD =
      "(%s[\\w-]{0,80}+\"?\\s*[:=]\\s*)(?:%2$s|\\{\\{.*?}}|[{\\[](?:%2$s|[^&,}\\n])*+|[^&,}\\n]+)"
          .formatted(SecretNames.HIDDEN, QUOTED);

  TracedSteps(CamelContext camel, BacklogTracer tracer) {
    super(camel, tracer);
  }

  @Override
  public void setBodyIncludeStreams(boolean include) {
    // Ignore Hawtio's preference. A stream that the tracer has read is empty for the next step.
  }

  @Override
  public void setBodyMaxChars(int length) {
    // Ignore Hawtio's preference. A secret that the tracer has cut in two is not recognised.
  }

  @Override
  public String dumpAllTracedMessagesAsXml() {
    StringBuilder xml = new StringBuilder("<steps>");
    for (BacklogTracerEventMessage step : dumpAllTracedMessages()) {
      // Camel records an outdated body for a route's end, and a doCatch even if nothing failed.
      if (step.isLast() || "doCatch".equals(step.getToNodeShortName())) {
        continue;
      }
      JsonObject message = (JsonObject) step.asJSon().get("message");
      JsonObject body = message.getMap("body");
      xml.append(
          "<backlogTracerEventMessage><uid>%s</uid><routeId>%s</routeId><toNode>%s</toNode><elapsed>%s</elapsed><body type='%s'>%s</body><headers>"
              .formatted(
                  step.getUid(),
                  shown(step.getRouteId()),
                  shown(step.getToNode()),
                  step.getElapsed(),
                  shown(body.get("type")),
                  shown(unescape(body.get("value")))));
      for (JsonObject header :
          message.<List<JsonObject>>getCollectionOrDefault("headers", List.of())) {
        String name = header.getString("key");
        Object value = SecretNames.isHidden(name) ? "(hidden)" : header.get("value");
        xml.append("<header key='%s'>%s</header>".formatted(shown(name), shown(value)));
      }
      xml.append("</headers></backlogTracerEventMessage>");
    }
    return xml + "</steps>";
  }

  private static String unescape(Object json) {
    return json == null
        ? null
        : Jsoner.deserialize("[\"" + json + "\"]", new JsonArray()).getString(0);
  }

  private String shown(Object value) {
    String text = Objects.toString(value, "");
    PropertiesComponent settings = (PropertiesComponent) getContext().getPropertiesComponent();
    if (settings.getPropertiesParser() instanceof Secrets secrets) {
      text = secrets.values.hide(text);
    }
    text = text.replaceAll(SECRET_FIELD, "$1(hidden)");
    return XmlEscapers.xmlAttributeEscaper().escape(Ascii.truncate(text, 5000, "..."));
  }
}
