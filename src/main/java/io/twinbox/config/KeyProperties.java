package io.twinbox.config;

import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/** Configures which parts of a message form its inbox key. See docs/other-publishers.md. */
@ConfigurationProperties("twinbox.consume")
public record KeyProperties(
    @DefaultValue(OUTBOX_ID) @Pattern(regexp = PARTS, message = NO_PARTS) String key,
    @DefaultValue("outbox_id") @NotBlank String keyAttribute) {

  /** The default message key: the attribute in which Twinbox publishes the event's id. */
  public static final String OUTBOX_ID = "attributes.outbox_id";

  private static final String PART =
      "\\s*(message-id|attributes\\.[^,\\s][^,]*|payload(\\.[^.,\\s][^.,]*)+)\\s*";

  private static final String PARTS = PART + "(," + PART + ")*";
  private static final String NO_PARTS =
      "must list attributes.NAME, payload.FIELD or message-id, separated by commas";
  private static final String AMBIGUOUS = "key and key-attribute name different keys; set only key";

  /** Binds and validates the settings for CLI commands, which have no Spring context to do so. */
  public static KeyProperties of(Environment settings) {
    KeyProperties bound = Binder.get(settings).bindOrCreate("twinbox.consume", KeyProperties.class);
    Assert.isTrue(bound.key.matches(PARTS), "twinbox.consume.key " + NO_PARTS);
    Assert.isTrue(bound.isUnambiguous(), "twinbox.consume: " + AMBIGUOUS);
    return bound;
  }

  public List<String> parts() {
    return key.equals(OUTBOX_ID)
        ? List.of("attributes." + keyAttribute)
        : List.of(key.strip().split("\\s*,\\s*"));
  }

  @AssertTrue(message = AMBIGUOUS)
  boolean isUnambiguous() {
    return keyAttribute.equals("outbox_id")
        || parts().equals(List.of("attributes." + keyAttribute));
  }
}
