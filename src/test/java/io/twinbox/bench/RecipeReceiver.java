package io.twinbox.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.security.MessageDigest;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/**
 * The receiver of webhooks that a team would write with Spring Boot's defaults. It has its own
 * profile, so that Twinbox does not load it in tests.
 */
@RestController
@Profile("recipe")
@ImportAutoConfiguration({
  TomcatServletWebServerAutoConfiguration.class,
  DispatcherServletAutoConfiguration.class,
  WebMvcAutoConfiguration.class,
  DataSourceAutoConfiguration.class,
  JdbcTemplateAutoConfiguration.class
})
record RecipeReceiver(JdbcTemplate jdbc) {

  static final String SECRET = "shared";

  private static final ObjectMapper JSON = new ObjectMapper();

  static void main() {
    SpringApplication.run(RecipeReceiver.class, "--spring.profiles.active=recipe");
  }

  @PostMapping("/webhooks/orders")
  ResponseEntity<Void> receive(
      @RequestHeader("X-Signature") String signature, @RequestBody byte[] body) throws IOException {
    String expected = Hashing.hmacSha256(SECRET.getBytes(UTF_8)).hashBytes(body).toString();
    if (!MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8))) {
      return ResponseEntity.status(401).build();
    }
    JsonNode event = JSON.readTree(body);
    if (!event.path("id").isTextual() || !event.path("type").isTextual()) {
      return ResponseEntity.badRequest().build();
    }
    jdbc.queryForObject(
        "SELECT outbox_put('orders', ?, attributes => jsonb_build_object('type', ?), event_key => ?, source => 'stripe')",
        String.class,
        body,
        event.get("type").asText(),
        event.get("id").asText());
    return ResponseEntity.ok().build();
  }
}
