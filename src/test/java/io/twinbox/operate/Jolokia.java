package io.twinbox.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.springframework.web.client.RestClient;

/** Sends requests as Hawtio does, with the shared login of {@code SampleServices}. */
public final class Jolokia {

  private static final RestClient HTTP = RestClient.create();

  private Jolokia() {}

  public static JsonNode ask(int port, Object request) throws IOException {
    String origin = "http://127.0.0.1:" + port;
    byte[] response =
        HTTP.post()
            .uri(origin + "/actuator/hawtio/jolokia/")
            .headers(headers -> headers.setBasicAuth("user", "console"))
            .header("Content-Type", "application/json")
            .header("Origin", origin)
            .cookie("XSRF-TOKEN", "token")
            .header("X-XSRF-TOKEN", "token")
            .body(request)
            .retrieve()
            .body(byte[].class);
    return new ObjectMapper().readTree(response);
  }
}
