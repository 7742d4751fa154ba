package io.twinbox.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.security.MessageDigest;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/**
 * The example webhook endpoint of docs/emit-from-a-service.md. It has its own Spring profile, so
 * that Twinbox does not load it in other tests.
 */
@RestController
@Profile("webhook-receiver")
record WebhookReceiver(JdbcTemplate jdbc, ObjectMapper json, String secret) {

  @PostMapping("/webhook")
  ResponseEntity<Void> receive(
      @RequestHeader("X-Signature") String signature, @RequestBody byte[] body) throws IOException {
    if (!isValidSignature(signature, body)) {
      return ResponseEntity.status(401).build();
    }
    JsonNode event = json.readTree(body);
    if (!event.path("id").isTextual() || !event.path("type").isTextual()) {
      return ResponseEntity.badRequest().build();
    }
    // This statement commits by itself. If it fails, Spring responds with 500.
    jdbc.queryForObject(
        """
        SELECT outbox_put('payments', ?, attributes => jsonb_build_object('type', ?),
                          event_key => ?, source => 'payment-webhook')
        """,
        String.class,
        body,
        event.get("type").asText(),
        event.get("id").asText());
    return ResponseEntity.ok().build();
  }

  private boolean isValidSignature(String signature, byte[] body) {
    String expected = Hashing.hmacSha256(secret.getBytes(UTF_8)).hashBytes(body).toString();
    return MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8));
  }
}
