package io.twinbox.command.test;

import com.google.common.collect.ImmutableMap;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.request.BodyEncoder;
import io.twinbox.call.request.Lookups;
import io.twinbox.call.request.ObservedRequest;
import io.twinbox.call.request.RequestRunner;
import io.twinbox.call.request.RequestSequence;
import io.twinbox.config.TopicSettings;
import io.twinbox.pubsub.Messages;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.component.http.HttpComponent;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.apache.hc.core5.net.WWWFormCodec;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Runs a consumer's {@code call.camel.yaml} in a test, with a stub in place of the service. */
final class TestedCall {

  record Request(ClassicHttpRequest head, String body) {

    /**
     * Returns the HTTP request as a map, for comparison with the request that a test expects. The
     * arguments name the headers and form fields that the test checks.
     */
    Map<String, Object> parts(Set<String> headers, Set<String> fields) {
      Map<String, String> values = new HashMap<>();
      for (String name : headers) {
        Header header = head.getFirstHeader(name);
        // The HTTP client adds this header later.
        boolean isOfBody = name.equalsIgnoreCase("Content-Type") && head.getEntity() != null;
        values.put(
            name,
            isOfBody
                ? head.getEntity().getContentType()
                : header == null ? null : header.getValue());
      }
      Map<String, String> form = new HashMap<>();
      fields.forEach(name -> form.put(name, null));
      if (head.getEntity() != null && BodyEncoder.isForm(head.getEntity().getContentType())) {
        WWWFormCodec.parse(
                body,
                ContentType.parse(head.getEntity().getContentType())
                    .getCharset(StandardCharsets.UTF_8))
            .forEach(field -> form.put(field.getName(), field.getValue()));
      }
      return ImmutableMap.of(
          "method",
          head.getMethod(),
          "path",
          head.getPath(),
          "headers",
          values,
          "body",
          body,
          "form",
          form);
    }
  }

  record Response(int status, Map<String, String> headers, String body) {}

  private final CamelContext camel;
  private final Properties secrets = new Properties();
  private final boolean atMostOnce;
  private List<Request> requests;
  private Response response;
  private final ConsumerFolder folder;
  private RequestSequence last;

  /**
   * Replaces the external service with a stub. Settings from outside topic.properties may be
   * secrets, so the test uses each such setting's name as a dummy value.
   */
  TestedCall(CamelContext camel, ConsumerFolder folder, Environment settings) {
    this.camel = camel;
    this.folder = folder;
    atMostOnce =
        Binder.get(settings).bind("twinbox.consume.repeat-call", Duration.class).get().isZero();
    for (String scheme : List.of("http", "https")) {
      camel
          .getComponent(scheme, HttpComponent.class)
          .setHttpClientConfigurer(client ->
              client.addExecInterceptorAfter(
                  ObservedRequest.NAME, "test", (request, s, chain) -> answer(request)));
    }
    folder.settings().stream()
        .map(Setting::name)
        .filter(name -> TopicSettings.inFile(settings, name).isEmpty())
        .forEach(name -> secrets.put(name, name));
  }

  /**
   * Returns whether the handler has to act on the last call. Each call is asked about only once.
   */
  boolean needsBooking() {
    boolean isNeeded = last != null && folder.booking().isNeededAfter(last.succeededSteps());
    last = null;
    return isNeeded;
  }

  private ClassicHttpResponse answer(ClassicHttpRequest request) throws IOException, HttpException {
    requests.add(
        new Request(
            request,
            request.getEntity() == null
                ? ""
                : EntityUtils.toString(request.getEntity(), StandardCharsets.UTF_8)));
    ClassicHttpResponse answer = new BasicClassicHttpResponse(response.status);
    // The test's response is text already, whatever charset its Content-Type names.
    response.headers.forEach((name, value) ->
        answer.setHeader(name, value.replaceFirst("(?i)(; *charset=)(?!utf-8)[^;]*", "$1UTF-8")));
    answer.setEntity(new StringEntity(response.body, ContentType.APPLICATION_JSON));
    return answer;
  }

  /**
   * Runs the call against the stub, and returns the response that the handler gets. The stub
   * responds with {@code answer}, and adds each request to {@code received}.
   */
  String run(
      PubsubMessage message,
      String key,
      Response answer,
      List<Request> received,
      Lookups.Database tables) {
    response = answer;
    requests = received;
    last = new RequestSequence(key, false, atMostOnce, tables);
    camel.getPropertiesComponent().setLocalProperties(secrets);
    try {
      return new RequestRunner(camel.createProducerTemplate())
          .run(request -> Messages.copy(message, request), last);
    } finally {
      camel.getPropertiesComponent().setLocalProperties(null);
    }
  }
}
