package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseTextTest extends CallRouteFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          application/json                     | UTF-8      | true  | {"name":"Müller"}
                                               | UTF-8      | true  | {"name":"Müller"}
          application/json; charset=utf-8      | UTF-16LE   | true  | {"name":"Müller"}
          text/plain; charset=ISO-8859-1       | UTF-8      | true  | {"name":"Müller"}
          application/json; charset=ISO-8859-1 | ISO-8859-1 | false | {"name":"Müller"}
          application/json; charset=unknown    | UTF-8      | false | {"name":"Müller"}
          text/xml                             | ISO-8859-1 | false | <?xml version="1.0" encoding="ISO-8859-1"?><name>Müller</name>
          application/soap+xml                 | UTF-16BE   | true  | <?xml version="1.0" encoding="UTF-16"?><name>Müller</name>
          text/xml                             | UTF-8      | false | <?xml version="1.0" encoding="utf-16"?><name>Müller</name>
          text/xml; charset=utf-8              | UTF-8      | false | <?xml version="1.0" encoding="utf-16"?><name>Müller</name>
          """)
  void stepsAndTheHandlerGetTheTextThatTheServiceMeant(
      String type, Charset charset, boolean hasMark, String text) throws IOException {
    byte[] body = ((hasMark ? "\uFEFF" : "") + text).getBytes(charset);
    boolean isJson = text.startsWith("{");
    String readName =
        isJson
            ? "- unmarshal: {json: {}}\n- setBody: {simple: '${body[name]}'}"
            : "- setBody: {xpath: {expression: /name, resultType: String}}";

    assertThat(respond(type, body, ""))
        .startsWith(text.substring(0, 1))
        .endsWith(text.substring(text.lastIndexOf(isJson ? "{" : "<name")));
    assertThat(respond(type, body, readName)).isEqualTo("Müller");
  }

  @Test
  void aResponseWithInvalidBytesSucceedsButCannotBeUsed() throws IOException {
    byte[] body = "{\"name\":\"Müller\"}".getBytes(StandardCharsets.ISO_8859_1);
    String response = respond("application/json", body, "");

    assertThatThrownBy(() -> ResponseText.requireIntact(response))
        .hasMessageContaining("invalid in its charset");
    assertThatThrownBy(() ->
            respond(
                "application/json",
                body,
                "- unmarshal: {json: {}}\n- setBody: {simple: '${map(a, ${body[name]})}'}\n"
                    + NEXT_KEY
                    + CHARGE))
        .hasMessageContaining("invalid in its charset");
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void aResponseThatDeclaresAnUnknownEncodingStillSucceeds() throws IOException {
    String xml = "<?xml version=\"1.0\" encoding=\"latin-1\"?><ok/>";

    assertThat(respond("text/xml", xml.getBytes(StandardCharsets.UTF_8), "")).isEqualTo(xml);
  }

  @Test
  void aBinaryResponseKeepsItsBytes() throws IOException {
    byte[] body = {-1, -2, -4};

    assertThat(
            respond(
                "application/pdf;charset=ISO-8859-1",
                body,
                "- setBody: {simple: '${hash(${body},SHA-256)}'}"))
        .isEqualTo(Hashing.sha256().hashBytes(body).toString());
  }

  @Test
  void aParsedResponseKeepsItsDigits() throws IOException {
    String json = "{\"total\":100.00}";

    assertThat(
            respond(
                "application/json",
                json.getBytes(StandardCharsets.UTF_8),
                "- unmarshal: {json: {}}"))
        .isEqualTo(json);
  }

  private String respond(String type, byte[] body, String laterSteps) throws IOException {
    HttpServer service =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext(
        "/",
        http -> {
          try (http) {
            if (type != null) {
              http.getResponseHeaders().set("Content-Type", type);
            }
            http.sendResponseHeaders(200, body.length);
            http.getResponseBody().write(body);
          }
        });
    service.start();
    try {
      return call(
          "- to: http://127.0.0.1:%d\n%s".formatted(service.getAddress().getPort(), laterSteps),
          Map.of());
    } finally {
      service.stop(0);
    }
  }
}
